package io.ashlar.examples.microblog.web;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import io.ashlar.examples.launcher.Console;
import io.ashlar.examples.microblog.image.Images;
import io.ashlar.examples.microblog.platform.Hashes;
import io.ashlar.examples.microblog.platform.PostId;
import io.ashlar.examples.microblog.platform.RequestException;
import io.ashlar.examples.microblog.social.Accounts;
import io.ashlar.examples.microblog.social.Draft;
import io.ashlar.examples.microblog.social.Sessions;
import io.javalin.http.Context;
import io.javalin.http.Cookie;
import io.javalin.http.SameSite;
import java.io.IOException;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One request with its user. Confined to the request's thread.
 *
 * <p>A browser has a secret in a cookie, even before it logs in. Each of its forms must repeat a
 * hash of that secret, which another site cannot know: that prevents CSRF. Other clients send their
 * token in the header {@code Authorization}, which a browser never adds by itself.
 */
final class Visit {
  private static final String COOKIE = "microblog";
  private static final String GUEST = "guest-";
  private static final String BEARER = "Bearer ";
  private static final int DEFAULT_PAGE_SIZE = 20;
  private static final Pattern TOKEN = Pattern.compile("(guest-)?[0-9a-f]{48}");
  private static final Pattern QUALITY = Pattern.compile("; *q=([01](?:\\.\\d{1,3})?)");
  private static final Pattern BROKEN_ESCAPE = Pattern.compile("%(?!\\p{XDigit}{2})");

  /** A path on this site. A browser would take two slashes, or a backslash, for another host. */
  private static final Pattern OWN_PATH = Pattern.compile("/(?![/\\\\])[!-~]{0,2000}");

  final Context http;
  private final boolean hasBearer;
  private String token;
  private @Nullable String user;

  Visit(Context http) {
    this.http = http;
    String authorization = header("Authorization");
    hasBearer = authorization.startsWith(BEARER);
    String given =
        hasBearer ? authorization.substring(BEARER.length()).strip() : http.cookie(COOKIE);
    token = given != null && TOKEN.matcher(given).matches() ? given : "";
  }

  /**
   * Rejects malformed percent-encoding. Javalin would silently drop such a parameter, which would
   * change the meaning of the request.
   */
  static void checkEncoding(@Nullable String parameters) {
    if (parameters != null && BROKEN_ESCAPE.matcher(parameters).find()) {
      throw new RequestException(400, "A percent sign must be encoded as %25.");
    }
  }

  void identify(Sessions sessions) {
    user = token.isEmpty() || token.startsWith(GUEST) ? null : sessions.userOf(token);
  }

  @Nullable String userOrNull() {
    return user;
  }

  String user() {
    if (user == null) {
      throw new RequestException(401, "Log in first.");
    }
    return user;
  }

  String token() {
    return token;
  }

  /** Sets the browser's secret. A login always gets a new one, which prevents session fixation. */
  void setToken(String next) {
    token = next;
    int maxAgeSeconds = (int) Sessions.LIFETIME.toSeconds();
    boolean isSecure = header("X-Forwarded-Proto").equals("https");
    boolean isHttpOnly = true; // Scripts in the page cannot read the secret.
    String domain = null; // The browser sends the cookie only to the host that has set it.
    http.cookie(
        new Cookie(COOKIE, next, "/", maxAgeSeconds, isSecure, isHttpOnly, domain, SameSite.LAX));
  }

  void becomeGuest() {
    setToken(GUEST + Sessions.newToken());
  }

  String csrf() {
    if (token.isEmpty()) {
      becomeGuest();
    }
    return Hashes.of(("csrf " + token).getBytes(UTF_8));
  }

  void checkCsrf() {
    if (!hasBearer
        && (token.isEmpty()
            || !MessageDigest.isEqual(csrf().getBytes(UTF_8), field("csrf").getBytes(UTF_8)))) {
      throw new RequestException(
          403, "This form has expired, or comes from another site. Reload the page.");
    }
  }

  /**
   * Checks a form that logs in or out. A login in another tab makes its hash obsolete, so it is
   * enough that the browser vouches for the form's origin, in a header that no page can set. Other
   * forms need the hash, because they must not act for a user who has logged in since.
   */
  void checkOrigin() {
    if (!header("Sec-Fetch-Site").equals("same-origin")) {
      checkCsrf();
    }
  }

  /** Returns the page that asks for a login. It travels in the address, so each tab has its own. */
  String pageAfterLogin() {
    String page = "/";
    if (http.path().startsWith("/login") || http.path().startsWith("/signup")) {
      page = query("next");
    } else if (http.req().getMethod().equals("GET")) {
      page = http.path() + (http.queryString() == null ? "" : "?" + http.queryString());
    }
    return OWN_PATH.matcher(page).matches() ? page : "/";
  }

  /** Receives the whole body, so that a slow upload holds no permit of the load shedder. */
  void receiveForm() throws IOException {
    if (http.req().getContentLengthLong() > Site.MAX_BODY_BYTES) {
      // Discard the body first, because a browser reads the response only after it has sent the
      // whole request. The proxy in front of this server limits how much a client can send.
      http.bodyInputStream().transferTo(OutputStream.nullOutputStream());
      throw Images.tooLarge();
    } else if (header("Content-Type").contains("json")) {
      throw new RequestException(415, "Send the fields as a form, not as JSON.");
    }
    try {
      http.formParamMap();
    } catch (Exception e) { // Javalin throws checked exceptions without declaring them.
      throw Console.explain(e).contains("exceeded")
          ? Images.tooLarge()
          : new RequestException(400, "The form is malformed or too long.");
    }
    checkEncoding(http.isMultipart() ? null : http.body());
  }

  String field(String name) {
    return requireNonNullElse(http.formParam(name), "");
  }

  String query(String name) {
    return requireNonNullElse(http.queryParam(name), "").strip();
  }

  String header(String name) {
    return requireNonNullElse(http.header(name), "");
  }

  /**
   * Returns the client's address. The proxy removes any {@code X-Forwarded-For} value that the
   * client has sent.
   */
  String address() {
    String forwarded = header("X-Forwarded-For");
    return forwarded.isEmpty()
        ? http.ip()
        : forwarded.substring(forwarded.lastIndexOf(',') + 1).strip();
  }

  boolean wantsJson() {
    return qualityOf("application/json") > qualityOf("text/html");
  }

  private double qualityOf(String type) {
    for (String range : header("Accept").split(",", -1)) {
      if (range.strip().startsWith(type)) {
        Matcher quality = QUALITY.matcher(range);
        return quality.find() ? Double.parseDouble(quality.group(1)) : 1;
      }
    }
    return 0;
  }

  /** Returns the text and the idempotency key of a form. Without a key, a retry posts again. */
  Draft draft() {
    String key =
        field("key").isEmpty() ? header("Idempotency-Key").replace("\"", "") : field("key");
    return new Draft(field("text"), key.isEmpty() ? UUID.randomUUID().toString() : key);
  }

  String nameInPath() {
    String name = Accounts.canonicalName(http.pathParam("name"));
    if (!Accounts.isName(name)) {
      throw RequestException.notFound("user");
    }
    return name;
  }

  PostId postInPath() {
    try {
      return new PostId(nameInPath(), Long.parseLong(http.pathParam("id")));
    } catch (NumberFormatException e) {
      throw RequestException.notFound("post");
    }
  }

  int pageSize() {
    String size = query("size");
    if (!size.isEmpty() && !size.matches("[1-9][0-9]?|100")) {
      throw new RequestException(400, "The size of a page is from 1 to 100.");
    }
    return size.isEmpty() ? DEFAULT_PAGE_SIZE : Integer.parseInt(size);
  }
}
