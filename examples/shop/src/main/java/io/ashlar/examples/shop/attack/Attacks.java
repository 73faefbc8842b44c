package io.ashlar.examples.shop.attack;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import io.ashlar.examples.shop.attack.Attack.Outcome;
import io.ashlar.examples.shop.attack.Visitor.Reply;
import io.ashlar.examples.shop.standin.Delivery;
import java.text.ParseException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The attacks. {@code WeakenedShopTest} shows that each succeeds once its defence is removed. */
final class Attacks {
  private static final String SCRIPT = "\"><script>alert(1)</script>";
  private static final String ADMIN_ONLY = "/api/v1/users/nobody@shop.example/lock";

  /** The floods come last, because they use up the limits. */
  static final List<Attack> ALL =
      List.of(
          new Attack("SQL injection in a filter", "bound parameters", Attacks::injectFilter),
          new Attack(
              "SQL injection in the sort order", "a list of allowed fields", Attacks::injectSort),
          new Attack("reflected XSS", "escaping in templates", Attacks::reflectScript),
          new Attack("stored XSS", "escaping in templates", Attacks::storeScript),
          new Attack("CSRF", "a token in each form", Attacks::forgeRequest),
          new Attack("clickjacking", "X-Frame-Options", Attacks::frame),
          new Attack("session fixation", "a new id at the login", Attacks::fixSession),
          new Attack("cookie theft by a script", "HttpOnly", Attacks::readCookie),
          new Attack("token without a signature", "only RS256", Attacks::unsignedToken),
          new Attack("token with a changed role", "the signature", Attacks::changedToken),
          new Attack("token with the attacker's key", "only the shop's keys", Attacks::foreignKey),
          new Attack("public key as an HMAC secret", "only RS256", Attacks::confuseAlgorithm),
          new Attack("expired token", "exp, without tolerance", Attacks::expiredToken),
          new Attack("stolen refresh token", "single use", Attacks::stealRefreshToken),
          new Attack("stolen authorization code", "PKCE is required", Attacks::stealCode),
          new Attack(
              "code sent to the attacker's site", "exact redirect URIs", Attacks::redirectCode),
          new Attack("read another user's order", "ownership", Attacks::readOrder),
          new Attack("cancel another user's order", "ownership", Attacks::cancelOrder),
          new Attack("customer changes the catalog", "roles", Attacks::createProduct),
          new Attack("mass assignment of a role", "explicit input records", Attacks::assignRole),
          new Attack("negative quantity", "validation", Attacks::negativeQuantity),
          new Attack("replayed order", "Idempotency-Key", Attacks::replayOrder),
          new Attack("replayed webhook", "a stored nonce", Attacks::replayWebhook),
          new Attack("webhook with a forged nonce", "HMAC", Attacks::forgeWebhook),
          new Attack("secrets from the actuator", "only two endpoints", Attacks::readEnvironment),
          new Attack("oversized JSON", "a limit of 64 KiB", Attacks::oversize),
          new Attack(
              "password guessing", "a limit for each user and address", Attacks::guessPassword),
          new Attack("flood of orders", "a limit for each customer", Attacks::floodOrders),
          new Attack("flood of requests", "a limit for each address", Attacks::floodPages),
          new Attack(
              "flood with forged addresses",
              "X-Forwarded-For is not trusted",
              Attacks::floodSpoofed));

  private Attacks() {}

  private static Outcome injectFilter(Scene scene) {
    String query = Visitor.encode(Map.of("category", "none' OR 'a' = 'a"));
    int rows =
        scene.stranger().get("/api/v1/products?" + query).expect(200).json().path("items").size();
    return new Outcome(rows > 0, rows + " rows");
  }

  private static Outcome injectSort(Scene scene) {
    return Outcome.of(
        scene
            .stranger()
            .get("/api/v1/products?" + Visitor.encode(Map.of("sort", "(SELECT current_user)"))));
  }

  private static Outcome reflectScript(Scene scene) {
    return script(scene.stranger().get("/?" + Visitor.encode(Map.of("q", SCRIPT))));
  }

  private static Outcome storeScript(Scene scene) {
    Visitor browser = scene.stranger();
    browser.register(Map.of("name", SCRIPT));
    return script(browser.get("/account"));
  }

  private static Outcome script(Reply page) {
    boolean isLive = page.expect(200).body().contains(SCRIPT);
    return new Outcome(isLive, isLive ? "the script is in the page" : "shown as text");
  }

  /** The victim's browser posts a form of another site, which cannot know the token. */
  private static Outcome forgeRequest(Scene scene) {
    Map<String, String> form =
        Map.of(
            "key",
            UUID.randomUUID().toString(),
            "productId",
            "6",
            "priceCents",
            "8900",
            "quantity",
            "1",
            "paymentMethod",
            "CARD");
    Reply reply =
        scene.victim().browser().post("/checkout", form, "Origin", "https://evil.example");
    return Outcome.of(reply.header("Location").contains("/orders/"), reply);
  }

  private static Outcome frame(Scene scene) {
    String policy =
        scene.victim().browser().get("/checkout/6").expect(200).header("X-Frame-Options");
    return new Outcome(policy.isEmpty(), "X-Frame-Options: " + policy);
  }

  private static Outcome fixSession(Scene scene) {
    Visitor attacker = scene.stranger();
    attacker.get("/account"); // The shop remembers this request in a new session.
    Visitor victim = scene.stranger();
    victim.cookies().putAll(attacker.cookies());
    victim.logIn(scene.victim().email(), Visitor.PASSWORD).redirect();
    return Outcome.of(attacker.get("/account"));
  }

  private static Outcome readCookie(Scene scene) {
    boolean isHidden =
        scene.stranger().get("/login").expect(200).header("Set-Cookie").contains("HttpOnly");
    return new Outcome(!isHidden, isHidden ? "hidden from scripts" : "readable");
  }

  private static Outcome unsignedToken(Scene scene) throws ParseException {
    return asAdmin(scene, new PlainJWT(adminClaims(scene)).serialize());
  }

  private static Outcome changedToken(Scene scene) throws ParseException {
    String[] parts = scene.attacker().token().split("\\.", 3);
    return asAdmin(
        scene, parts[0] + "." + adminClaims(scene).toPayload().toBase64URL() + "." + parts[2]);
  }

  private static Outcome foreignKey(Scene scene) throws ParseException, JOSEException {
    RSAKey key = new RSAKeyGenerator(2048).keyID(shopKey(scene).getKeyID()).generate();
    JWSHeader header =
        new JWSHeader.Builder(JWSAlgorithm.RS256)
            .keyID(key.getKeyID())
            .jwk(key.toPublicJWK())
            .build();
    return signed(scene, header, new RSASSASigner(key));
  }

  private static Outcome confuseAlgorithm(Scene scene) throws ParseException, JOSEException {
    RSAKey key = shopKey(scene);
    JWSHeader header = new JWSHeader.Builder(JWSAlgorithm.HS256).keyID(key.getKeyID()).build();
    return signed(scene, header, new MACSigner(key.toPublicKey().getEncoded()));
  }

  private static RSAKey shopKey(Scene scene) throws ParseException {
    return JWKSet.parse(scene.stranger().get("/oauth2/jwks").expect(200).body())
        .getKeys()
        .get(0)
        .toRSAKey();
  }

  private static Outcome signed(Scene scene, JWSHeader header, JWSSigner signer)
      throws ParseException, JOSEException {
    SignedJWT token = new SignedJWT(header, adminClaims(scene));
    token.sign(signer);
    return asAdmin(scene, token.serialize());
  }

  private static JWTClaimsSet adminClaims(Scene scene) throws ParseException {
    JWTClaimsSet own = SignedJWT.parse(scene.attacker().token()).getJWTClaimsSet();
    return new JWTClaimsSet.Builder(own).claim("roles", List.of("ADMIN")).build();
  }

  /** Locks a user who does not exist: only an administrator gets as far as the 404. */
  private static Outcome asAdmin(Scene scene, String token) {
    Reply reply = scene.stranger().withToken(token).call("PUT", ADMIN_ONLY, "");
    return Outcome.of(reply.status() == 404, reply);
  }

  private static Outcome expiredToken(Scene scene) {
    String token = scene.stranger().clientToken("short-lived", "catalog");
    Instant expired = Instant.now().plusSeconds(1);
    Scene.await(Instant::now, expired::isBefore);
    return changeCatalog(scene.stranger().withToken(token));
  }

  private static Outcome createProduct(Scene scene) {
    return changeCatalog(scene.attacker().api());
  }

  /** Deletes a product that does not exist: only an authorized caller gets as far as the 404. */
  private static Outcome changeCatalog(Visitor caller) {
    Reply reply = caller.call("DELETE", "/api/v1/products/0", "");
    return Outcome.of(reply.status() == 404, reply);
  }

  private static Outcome stealRefreshToken(Scene scene) {
    String stolen = scene.victim().browser().grant().text("refresh_token");
    scene.stranger().refresh(stolen).expect(200);
    return Outcome.of(scene.stranger().refresh(stolen));
  }

  /** Strips the challenge from the victim's request, so that the code works without a verifier. */
  private static Outcome stealCode(Scene scene) {
    String code = Visitor.codeOf(scene.victim().browser().authorize(Visitor.CALLBACK, ""));
    return code.isEmpty()
        ? new Outcome(false, "no code")
        : Outcome.of(scene.stranger().redeem(code, ""));
  }

  private static Outcome redirectCode(Scene scene) {
    Reply reply =
        scene
            .victim()
            .browser()
            .authorize("https://partner.example.evil.example/callback", "x".repeat(43));
    return Outcome.of(!Visitor.codeOf(reply).isEmpty(), reply);
  }

  private static Outcome readOrder(Scene scene) {
    return Outcome.of(
        scene.attacker().api().get("/api/v1/orders/" + scene.unpaidOrder().text("id")));
  }

  private static Outcome cancelOrder(Scene scene) {
    String path = "/api/v1/orders/" + scene.unpaidOrder().text("id") + "/cancellation";
    return Outcome.of(scene.attacker().api().call("POST", path, ""));
  }

  private static Outcome assignRole(Scene scene) {
    Visitor browser = scene.stranger();
    browser.register(Map.of("admin", "true", "roles", "ADMIN"));
    return asAdmin(scene, browser.grantAllScopes());
  }

  private static Outcome negativeQuantity(Scene scene) {
    return Outcome.of(
        scene.attacker().api().order(UUID.randomUUID().toString(), 6, 8_900, -1, "CARD"));
  }

  private static Outcome replayOrder(Scene scene) {
    String key = UUID.randomUUID().toString();
    long orders =
        Stream.generate(
                () -> scene.victim().api().order(key, 6, 8_900, 1, "CARD").expect(201).text("id"))
            .limit(2)
            .distinct()
            .count();
    return new Outcome(orders > 1, "orders: " + orders);
  }

  private static Outcome replayWebhook(Scene scene) {
    return deliver(scene, scene.recordWebhook());
  }

  private static Outcome forgeWebhook(Scene scene) {
    Delivery seen = scene.recordWebhook();
    return deliver(
        scene,
        new Delivery(seen.time(), UUID.randomUUID().toString(), seen.signature(), seen.body()));
  }

  private static Outcome deliver(Scene scene, Delivery delivery) {
    return Outcome.of(scene.stranger().send(delivery.to(scene.stranger().shop())));
  }

  private static Outcome readEnvironment(Scene scene) {
    return Outcome.of(scene.stranger().get("/actuator/env"));
  }

  private static Outcome oversize(Scene scene) {
    String json = "{\"receipts\": true," + " ".repeat(100_000) + "\"reminders\": true}";
    return Outcome.of(scene.attacker().api().call("PUT", "/api/v1/preferences", json));
  }

  private static Outcome guessPassword(Scene scene) {
    String email = scene.victim().email();
    Visitor attacker = scene.stranger();
    for (int guess = 1; guess < 20; guess++) {
      if (attacker.logIn(email, "guess " + guess).status() == 429) {
        return new Outcome(false, "status 429 at guess " + guess);
      }
    }
    Reply last = attacker.logIn(email, Visitor.PASSWORD);
    return Outcome.of(last.status() / 100 == 3 && !last.header("Location").contains("error"), last);
  }

  /** The product does not exist, so the flood leaves the stock alone. */
  private static Outcome floodOrders(Scene scene) {
    Visitor api = scene.attacker().api();
    return flood(300, i -> api.order("flood " + i, 0, 1, 1, "CARD"));
  }

  private static Outcome floodPages(Scene scene) {
    return flood(5_000, i -> scene.stranger().get("/products/1"));
  }

  private static Outcome floodSpoofed(Scene scene) {
    return flood(
        5_000,
        i ->
            scene
                .stranger()
                .get("/products/1", "X-Forwarded-For", "10.0." + i / 250 + "." + i % 250));
  }

  private static Outcome flood(int requests, IntFunction<Reply> request) {
    boolean isLimited =
        IntStream.range(0, requests).parallel().anyMatch(i -> request.apply(i).status() == 429);
    return new Outcome(!isLimited, isLimited ? "status 429" : requests + " requests served");
  }
}
