package io.ashlar.examples.microblog;

import static io.ashlar.examples.microblog.RunningSite.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.examples.launcher.Settings;
import io.ashlar.examples.microblog.RunningSite.User;
import io.ashlar.examples.microblog.image.Images;
import io.ashlar.examples.microblog.lab.Landscapes;
import io.ashlar.examples.microblog.node.Gateway;
import io.ashlar.examples.microblog.node.Instance;
import io.ashlar.examples.microblog.node.Operations;
import io.ashlar.examples.microblog.platform.Hashes;
import io.ashlar.examples.microblog.platform.Shards;
import io.ashlar.kv.Bucket;
import java.net.CookieManager;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A client with cookies, which follows no redirects. */
final class Browser {
    final CookieManager cookies = new CookieManager();
    final HttpClient http =
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).cookieHandler(cookies).build();
    final URI site;

    Browser(URI site) {
      this.site = site;
    }

    HttpResponse<String> get(String path, String... headers) {
      HttpRequest.Builder request = HttpRequest.newBuilder(site.resolve(path));
      return send(headers.length == 0 ? request : request.headers(headers));
    }

    HttpResponse<String> post(String path, String form) {
      return post(path, "application/x-www-form-urlencoded", form);
    }

    HttpResponse<String> post(String path, String type, String body) {
      return send(
          HttpRequest.newBuilder(site.resolve(path))
              .header("Content-Type", type)
              .POST(HttpRequest.BodyPublishers.ofString(body)));
    }

    /** Sends a form with the CSRF token of the site's own pages. */
    HttpResponse<String> submit(String path, String form) {
      Matcher token =
          Pattern.compile("name=\"csrf\" value=\"(\\w+)\"").matcher(get("/login").body());
      assertThat(token.find()).isTrue();
      return post(path, form + "&csrf=" + token.group(1));
    }

    HttpResponse<String> send(HttpRequest.Builder request) {
      return http.sendAsync(
              request.timeout(Duration.ofMinutes(2)).build(), HttpResponse.BodyHandlers.ofString())
          .join();
    }

    String cookie() {
      return cookies.getCookieStore().getCookies().get(0).getValue();
    }
}
