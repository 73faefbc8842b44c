package io.ashlar.observability;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLDecoder;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import zipkin2.reporter.BytesMessageSender;
import zipkin2.reporter.Encoding;

/**
 * Posts spans. Unlike Zipkin's own sender, it sends the credentials of its URL, and takes no
 * redirect for a success. Thread-safe.
 */
final class HttpSender extends BytesMessageSender.Base {
  private static final Pattern ENDPOINT =
      Pattern.compile("(https?://)(?:([^/@]+)@)?([^/@]+/[^@]+)");
  private static final int TIMEOUT_MILLIS = 10_000;

  private final URI url;
  private final @Nullable String authorization;

  HttpSender(URI endpoint) {
    super(Encoding.JSON);
    Matcher parts = ENDPOINT.matcher(endpoint.toString());
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "endpoint="
              + endpoint.toString().replaceFirst("//.*@", "//***@")
              + ", must be a URL such as http://localhost:9411/api/v2/spans;"
              + " percent-encode a / or @ in the password");
    }
    url = URI.create(parts.group(1) + parts.group(3));
    String user = parts.group(2);
    authorization =
        user == null
            ? null
            : "Basic "
                + Base64.getEncoder()
                    .encodeToString(
                        URLDecoder.decode(user.replace("+", "%2B"), UTF_8).getBytes(UTF_8));
  }

  @Override
  public int messageMaxBytes() {
    return 500_000;
  }

  @Override
  public void send(List<byte[]> spans) throws IOException {
    HttpURLConnection connection = (HttpURLConnection) url.toURL().openConnection();
    connection.setConnectTimeout(TIMEOUT_MILLIS);
    connection.setReadTimeout(TIMEOUT_MILLIS);
    connection.setInstanceFollowRedirects(false);
    connection.setDoOutput(true);
    connection.setRequestProperty("Content-Type", encoding().mediaType());
    connection.setRequestProperty("Content-Encoding", "gzip");
    if (authorization != null) {
      connection.setRequestProperty("Authorization", authorization);
    }
    try (OutputStream body = new GZIPOutputStream(connection.getOutputStream())) {
      body.write(encoding().encode(spans));
    }
    int status = connection.getResponseCode();
    if (status / 100 != 2) {
      connection.disconnect();
      throw new IOException("the server has responded with " + status);
    }
    try (InputStream response = connection.getInputStream()) {
      response.transferTo(OutputStream.nullOutputStream());
    }
  }

  @Override
  public void close() {}

  @Override
  public String toString() {
    return url.toString();
  }
}
