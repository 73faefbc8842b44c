package io.ashlar.examples.microblog;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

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
    Matcher token = Pattern.compile("name=\"csrf\" value=\"(\\w+)\"").matcher(get("/login").body());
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
