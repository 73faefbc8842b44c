package io.ashlar.rpc.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.regex.Pattern;

/** The rules for requests to an identity provider. */
final class Provider {
  private static final int TIMEOUT_MILLIS = 3_000;
  private static final int MAX_BYTES = 1 << 20;
  private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.[0-9]+){3}|\\[::1]");

  private Provider() {}

  /** Returns an address, unless anyone on the network could forge its responses. */
  static URI requireSecure(String name, URI uri) {
    boolean isLocal =
        "http".equals(uri.getScheme()) && LOOPBACK.matcher(String.valueOf(uri.getHost())).matches();
    if (!"https".equals(uri.getScheme()) && !isLocal) {
      throw new IllegalArgumentException(
          name + "=" + uri + ", must be https, or http on the loopback interface");
    }
    return uri;
  }

  static HttpURLConnection open(URI uri) throws IOException {
    HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
    connection.setConnectTimeout(TIMEOUT_MILLIS);
    connection.setReadTimeout(TIMEOUT_MILLIS);
    connection.setRequestProperty("Accept", "application/json");
    return connection;
  }

  /** Returns the body of a successful response. */
  static String read(HttpURLConnection connection) throws IOException {
    int status = connection.getResponseCode();
    try (InputStream in =
        status == 200 ? connection.getInputStream() : connection.getErrorStream()) {
      String text =
          in == null ? "" : new String(in.readNBytes(status == 200 ? MAX_BYTES : 200), UTF_8);
      if (status != 200) {
        throw new IOException(connection.getURL() + " has responded with " + status + " " + text);
      }
      return text;
    }
  }
}
