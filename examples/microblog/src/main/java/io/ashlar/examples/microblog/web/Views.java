package io.ashlar.examples.microblog.web;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.samskivert.mustache.Mustache;
import com.samskivert.mustache.Template;
import io.ashlar.examples.microblog.image.Images;
import io.ashlar.examples.microblog.platform.Resources;
import io.ashlar.examples.microblog.social.Trends;
import java.io.IOException;
import java.io.StringReader;
import java.net.URLEncoder;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/** Sends a response as JSON, or as a page. Templates escape every value. Thread-safe. */
final class Views {
  private static final JsonMapper JSON = new JsonMapper();

  private final Mustache.Compiler compiler =
      Mustache.compiler()
          .defaultValue("")
          .emptyStringIsFalse(true)
          .withLoader(name -> new StringReader(Resources.text(Views.class, name + ".html")));
  private final Map<String, Template> templates = new ConcurrentHashMap<>();
  private final Trends trends;

  Views(Trends trends) {
    this.trends = trends;
  }

  /**
   * Sends a response.
   *
   * @param data the JSON, which the template also gets
   * @param forPage further values for the template
   */
  void show(Visit visit, String template, Map<String, ?> data, Map<String, ?> forPage)
      throws IOException {
    if (visit.wantsJson()) {
      json(visit, data);
      return;
    }
    Map<String, Object> model = new HashMap<>(data);
    model.putAll(forPage);
    String user = visit.userOrNull();
    model.put("me", user == null ? "" : new Name(user));
    model.put("csrf", visit.csrf());
    String origin = visit.pageAfterLogin();
    model.put("comeBack", origin.equals("/") ? "" : "?next=" + URLEncoder.encode(origin, UTF_8));
    model.put("key", UUID.randomUUID());
    model.put("maxImageBytes", Images.MAX_BYTES);
    model.put("maxImageMegabytes", Images.MAX_BYTES / 1_000_000);
    model.put("trends", trends.tags());
    if (data.get("next") instanceof String next && !next.isEmpty()) {
      model.put("more", linkToPage(visit, next));
    }
    model.put("content", render(template, model));
    visit
        .http
        .contentType("text/html; charset=utf-8")
        .result(render("layout", model).getBytes(UTF_8));
  }

  private static String linkToPage(Visit visit, String cursor) {
    return Stream.of("q", "order", "size")
        .filter(name -> !visit.query(name).isEmpty())
        .map(name -> "&" + name + "=" + URLEncoder.encode(visit.query(name), UTF_8))
        .collect(Collectors.joining("", "?cursor=" + cursor, ""));
  }

  private String render(String name, Map<String, Object> model) {
    return templates
        .computeIfAbsent(
            name, absent -> compiler.compile(Resources.text(Views.class, name + ".html")))
        .execute(model);
  }

  /** Ends a request that has changed something. A redirect keeps a reload from repeating it. */
  static void done(Visit visit, String location, Map<String, ?> data) {
    if (visit.wantsJson()) {
      json(visit, data);
    } else {
      visit.http.status(303).header("Location", location);
    }
  }

  static void json(Visit visit, Map<String, ?> data) {
    visit.http.contentType("application/json").result(JSON.writeValueAsBytes(data));
  }
}
