package io.ashlar.examples.shop.attack;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import com.nimbusds.jose.util.Base64URL;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A client of the shop with cookies and perhaps a token. It follows no redirects. Thread-safe. */
public final class Visitor {
  /** The password of all users that a visitor registers. */
  public static final String PASSWORD = "correct horse";

  public static final String CALLBACK = "https://partner.example/callback";

  private static final JsonMapper JSON = JsonMapper.shared();
  private static final Pattern CSRF = Pattern.compile("name=\"_csrf\" value=\"([^\"]+)");
  private static final Pattern CODE = Pattern.compile("[?&]code=([^&]+)");

  private final URI shop;
  private final HttpClient client;
  private final Consumer<Reply> observer;
  private final String token;
  private final Map<String, String> cookies = new ConcurrentHashMap<>();

  /** A response. */
  public record Reply(HttpResponse<String> raw) {
    public int status() {
      return raw.statusCode();
    }

    public String body() {
      return raw.body();
    }

    public JsonNode json() {
      return JSON.readTree(body());
    }

    /** {@return a field of the body, or an empty string} */
    public String text(String field) {
      return json().path(field).asString("");
    }

    /** {@return a header, or an empty string} */
    public String header(String name) {
      return raw.headers().firstValue(name).orElse("");
    }

    /** Returns the location of a redirect, or throws an {@link IllegalStateException}. */
    public String redirect() {
      return expect(status() == 303 ? 303 : 302).header("Location");
    }

    /** Returns this reply, or throws an {@link IllegalStateException} for another status. */
    public Reply expect(int expected) {
      if (status() != expected) {
        throw new IllegalStateException(raw + " instead of " + expected + ": " + body());
      }
      return this;
    }
  }

  /** Creates an anonymous visitor, whose observer sees every response. */
  public Visitor(URI shop, HttpClient client, Consumer<Reply> observer) {
    this(shop, client, observer, "");
  }

  private Visitor(URI shop, HttpClient client, Consumer<Reply> observer, String token) {
    this.shop = shop;
    this.client = client;
    this.observer = observer;
    this.token = token;
  }

  /** {@return another visitor, without cookies, that sends a token unless it is empty} */
  public Visitor withToken(String accessToken) {
    return new Visitor(shop, client, observer, accessToken);
  }

  /** {@return another visitor without cookies or a token} */
  public Visitor stranger() {
    return withToken("");
  }

  public URI shop() {
    return shop;
  }

  /** {@return the cookies, which the caller may change} */
  public Map<String, String> cookies() {
    return cookies;
  }

  public Reply get(String path, String... headers) {
    return send(request(path, headers));
  }

  /** Sends a string as it is, and any other body as JSON. */
  public Reply call(String method, String path, Object body, String... headers) {
    String text = body instanceof String literal ? literal : JSON.writeValueAsString(body);
    return send(
        request(path, headers)
            .header("Content-Type", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(text)));
  }

  /** Posts a form, without a CSRF token unless it is among the fields. */
  public Reply post(String path, Map<String, String> fields, String... headers) {
    return send(
        request(path, headers)
            .header("Content-Type", "application/x-www-form-urlencoded")
            .POST(HttpRequest.BodyPublishers.ofString(encode(fields))));
  }

  /** Loads a page, and posts a form with its CSRF token. */
  public Reply submit(String page, String action, Map<String, String> fields) {
    Matcher csrf = CSRF.matcher(get(page).expect(200).body());
    Map<String, String> all = new HashMap<>(fields);
    all.put("_csrf", csrf.find() ? requireNonNull(csrf.group(1)) : "");
    return post(action, all);
  }

  /** Registers a new user, optionally with extra form fields, logs in, and returns the email. */
  public String register(Map<String, String> extraFields) {
    String email = UUID.randomUUID() + "@shop.example";
    Map<String, String> fields =
        new HashMap<>(Map.of("email", email, "name", "Eve", "password", PASSWORD));
    fields.putAll(extraFields);
    submit("/register", "/register", fields).redirect();
    logIn(email, PASSWORD).redirect();
    return email;
  }

  public Reply logIn(String email, String password) {
    return submit("/login", "/login", Map.of("username", email, "password", password));
  }

  /** Requests a code for the client {@code partner}. An empty verifier omits PKCE. */
  public Reply authorize(String redirect, String verifier) {
    Map<String, String> query =
        new HashMap<>(
            Map.of(
                "response_type",
                "code",
                "client_id",
                "partner",
                "scope",
                "shop",
                "redirect_uri",
                redirect));
    if (!verifier.isEmpty()) {
      query.put("code_challenge", challenge(verifier));
      query.put("code_challenge_method", "S256");
    }
    return get("/oauth2/authorize?" + encode(query));
  }

  /** {@return the code in a redirect, or an empty string} */
  public static String codeOf(Reply redirect) {
    Matcher code = CODE.matcher(redirect.header("Location"));
    return code.find() ? requireNonNull(code.group(1)) : "";
  }

  /** Exchanges a code for tokens, as the client {@code partner}. */
  public Reply redeem(String code, String verifier) {
    Map<String, String> fields =
        new HashMap<>(
            Map.of("grant_type", "authorization_code", "code", code, "redirect_uri", CALLBACK));
    if (!verifier.isEmpty()) {
      fields.put("code_verifier", verifier);
    }
    return token("partner", fields);
  }

  /** Runs the authorization code flow for the user who is logged in, and returns the tokens. */
  public Reply grant() {
    String verifier = UUID.randomUUID() + "-" + UUID.randomUUID();
    return redeem(codeOf(authorize(CALLBACK, verifier)), verifier).expect(200);
  }

  /** {@return a token of the public client swagger, which may have an administrator's role} */
  public String grantAllScopes() {
    String verifier = UUID.randomUUID() + "-" + UUID.randomUUID();
    String query =
        "response_type=code&client_id=swagger&scope=shop+admin&code_challenge_method=S256&code_challenge=";
    String code = codeOf(get("/oauth2/authorize?" + query + challenge(verifier)));
    Map<String, String> form =
        Map.of(
            "grant_type",
            "authorization_code",
            "client_id",
            "swagger",
            "code",
            code,
            "code_verifier",
            verifier);
    return stranger().post("/oauth2/token", form).expect(200).text("access_token");
  }

  public Reply refresh(String refreshToken) {
    return token("partner", Map.of("grant_type", "refresh_token", "refresh_token", refreshToken));
  }

  /** {@return the access token of a demo client that acts for itself} */
  public String clientToken(String clientId, String scope) {
    return token(clientId, Map.of("grant_type", "client_credentials", "scope", scope))
        .expect(200)
        .text("access_token");
  }

  /** Calls the token endpoint as one of the demo's confidential clients. */
  public Reply token(String clientId, Map<String, String> fields) {
    String basic = Base64.getEncoder().encodeToString((clientId + ":demo-secret").getBytes(UTF_8));
    return stranger().post("/oauth2/token", fields, "Authorization", "Basic " + basic);
  }

  /** Places an order over REST. */
  public Reply order(String key, long productId, long priceCents, int quantity, String method) {
    Map<String, Object> order =
        Map.of(
            "productId",
            productId,
            "priceCents",
            priceCents,
            "quantity",
            quantity,
            "paymentMethod",
            method);
    return call("POST", "/api/v1/orders", order, "Idempotency-Key", key);
  }

  public Reply send(HttpRequest.Builder request) {
    if (!token.isEmpty()) {
      request.header("Authorization", "Bearer " + token);
    }
    if (!cookies.isEmpty()) {
      request.header(
          "Cookie", cookies.entrySet().stream().map(Object::toString).collect(joining("; ")));
    }
    try {
      Reply reply =
          new Reply(
              client.send(
                  request.timeout(Duration.ofMinutes(2)).build(),
                  HttpResponse.BodyHandlers.ofString()));
      for (String cookie : reply.raw().headers().allValues("Set-Cookie")) {
        String[] parts = cookie.split(";", 2)[0].split("=", 2);
        cookies.put(parts[0], parts[1]);
      }
      observer.accept(reply);
      return reply;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  private HttpRequest.Builder request(String path, String... headers) {
    HttpRequest.Builder request = HttpRequest.newBuilder(shop.resolve(path));
    return headers.length == 0 ? request : request.headers(headers);
  }

  /** {@return fields as a query string} */
  public static String encode(Map<String, String> fields) {
    return fields.entrySet().stream()
        .map(field -> field.getKey() + "=" + URLEncoder.encode(field.getValue(), UTF_8))
        .collect(joining("&"));
  }

  private static String challenge(String verifier) {
    try {
      return Base64URL.encode(MessageDigest.getInstance("SHA-256").digest(verifier.getBytes(UTF_8)))
          .toString();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
