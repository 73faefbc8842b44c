package io.ashlar.examples.shop;

import static io.ashlar.examples.shop.RunningShop.concurrently;
import static io.ashlar.examples.shop.RunningShop.product;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jwt.SignedJWT;
import io.ashlar.examples.shop.attack.Visitor;
import io.ashlar.examples.shop.attack.Visitor.Reply;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.text.ParseException;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.security.crypto.password.PasswordEncoder;
import org.springframework.security.oauth2.core.OAuth2AuthenticationException;
import org.springframework.security.oauth2.server.authorization.OAuth2Authorization;
import org.springframework.security.oauth2.server.authorization.OAuth2AuthorizationService;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.Session;

@ExtendWith(RunningShop.Shared.class)
@Tag("long")
class LoginTest {
  private final RunningShop shop;
  private final Visitor browser;
  private final String email;

  LoginTest(RunningShop shop) {
    this.shop = shop;
    browser = shop.visitor();
    email = browser.register(Map.of("name", "Bea"));
  }

  @Test
  void codeWithItsVerifierYieldsATokenForFiveMinutes() throws ParseException {
    String verifier = "v".repeat(43);
    String code = Visitor.codeOf(browser.authorize(Visitor.CALLBACK, verifier));

    browser.redeem(code, "w".repeat(43)).expect(400);
    String token = browser.redeem(code, verifier).expect(200).text("access_token");
    browser.redeem(code, verifier).expect(400);

    assertThat(browser.withToken(token).get("/api/v1/me").text("email")).isEqualTo(email);
    Map<String, Object> claims = SignedJWT.parse(token).getPayload().toJSONObject();
    assertThat((Long) claims.get("exp") - (Long) claims.get("iat")).isEqualTo(300);
  }

  @Test
  @Tag("long")
  void secondUseOfARefreshTokenRevokesTheGrant() {
    String first = browser.grant().text("refresh_token");
    String second = browser.refresh(first).expect(200).text("refresh_token");

    browser.refresh(first).expect(400);

    browser.refresh(second).expect(400);
  }

  /** If the uses overlap in one process, Spring Security rejects the first one too. */
  @Test
  @Tag("long")
  void ofConcurrentRefreshesAtMostOneSucceeds() {
    String token = browser.grant().text("refresh_token");

    assertAtMostOneSuccess(concurrently(8, i -> browser.refresh(token).status()));
  }

  @Test
  @Tag("long")
  void ofConcurrentUsesOfACodeAtMostOneSucceeds() {
    String verifier = "v".repeat(43);
    String code = Visitor.codeOf(browser.authorize(Visitor.CALLBACK, verifier));

    assertAtMostOneSuccess(concurrently(8, i -> browser.redeem(code, verifier).status()));
  }

  private static void assertAtMostOneSuccess(List<Integer> statuses) {
    assertThat(statuses).filteredOn(status -> status != 400).isIn(List.of(), List.of(200));
  }

  /** Spring Security does not see the requests that another process of accounts serves. */
  @Test
  @Tag("long")
  void ofTwoProcessesThatHaveReadAGrantOnlyOneCanUseIt() {
    OAuth2AuthorizationService grants = shop.context.getBean(OAuth2AuthorizationService.class);
    OAuth2Authorization read = grants.findByToken(browser.grant().text("refresh_token"), null);

    grants.save(read);

    assertThatThrownBy(() -> grants.save(read)).isInstanceOf(OAuth2AuthenticationException.class);
  }

  @Test
  @Tag("long")
  void shortVerifierIsRejected() {
    browser.redeem(Visitor.codeOf(browser.authorize(Visitor.CALLBACK, "a")), "a").expect(400);
  }

  @Test
  @Tag("long")
  void rejectedRefreshLeavesTheTokenValid() {
    String token = browser.grant().text("refresh_token");

    browser
        .token(
            "partner",
            Map.of("grant_type", "refresh_token", "refresh_token", token, "scope", "other"))
        .expect(400);
    browser.refresh(token + "\0").expect(400);

    browser.refresh(token).expect(200);
  }

  @Test
  @Tag("long")
  void administratorsRoleNeedsItsScope() {
    Visitor admin = shop.visitor();
    admin.logIn("admin@shop.example", "admin-password");

    assertThat(roles(admin.grant().text("access_token"))).doesNotContain("ADMIN");
    assertThat(roles(admin.grantAllScopes())).contains("ADMIN");
    assertThat(roles(browser.grantAllScopes())).doesNotContain("ADMIN");
  }

  private String roles(String token) {
    return browser.withToken(token).get("/api/v1/me").expect(200).json().get("roles").toString();
  }

  @Test
  @Tag("long")
  void passwordMustMatchBeyondItsFirst72Bytes() {
    PasswordEncoder passwords = shop.context.getBean(PasswordEncoder.class);
    String longest = "a".repeat(72);

    assertThat(passwords.matches(longest + "b", passwords.encode(longest))).isFalse();
  }

  @Test
  @Tag("long")
  void formOfAnEndedSessionLeadsToTheLogin() {
    String next = browser.stranger().post("/logout", Map.of("_csrf", "old")).redirect();

    assertThat(browser.stranger().get(next).body()).contains("Your session has ended");
  }

  @Test
  @Tag("long")
  void unreadableSessionCountsAsNone() {
    StringRedisTemplate redis = shop.context.getBean(StringRedisTemplate.class);
    String key =
        "spring:session:sessions:"
            + new String(Base64.getDecoder().decode(browser.cookies().get("SESSION")), UTF_8);

    redis.opsForHash().put(key, "sessionAttr:SPRING_SECURITY_CONTEXT", "of another release");
    assertThat(browser.get("/account").redirect()).contains("/login");

    redis.opsForHash().delete(key, "creationTime");
    browser.get("/login").expect(200);
  }

  @Test
  @Tag("long")
  void clientHasItsScopeButNoRole() {
    Visitor warehouse = browser.withToken(browser.clientToken("warehouse", "catalog"));

    warehouse.call("POST", "/api/v1/products", product("Tile", "tiles", 1, 1)).expect(201);
    warehouse.get("/api/v1/orders").expect(403);
    assertThat(browser.get("/api/v1/orders").expect(401).header("WWW-Authenticate"))
        .startsWith("Bearer");
  }

  @Test
  @Tag("long")
  void lockEndsSessionsAndGrants() {
    Reply tokens = browser.grant();
    String lock = "/api/v1/users/" + email + "/lock";
    browser.withToken(tokens.text("access_token")).call("PUT", lock, "").expect(403);
    assertThat(browser.get("/account").body()).contains("Hello, Bea");

    shop.admin().call("PUT", lock, "").expect(204);

    assertThat(Visitor.codeOf(browser.authorize(Visitor.CALLBACK, "v".repeat(43)))).isEmpty();
    browser.get("/account").expect(302);
    browser.refresh(tokens.text("refresh_token")).expect(400);
    assertThat(browser.logIn(email, Visitor.PASSWORD).header("Location")).endsWith("error");
    shop.admin().call("DELETE", lock, "").expect(204);
    assertThat(browser.logIn(email.toUpperCase(Locale.ROOT), Visitor.PASSWORD).header("Location"))
        .doesNotContain("error");
  }

  @Test
  void onlyTheLoginOfAnOAuthFlowIsMarkedAsLeavingTheSite() {
    Visitor stranger = browser.stranger();
    stranger.get("/account").expect(302);
    assertThat(stranger.get("/login").body()).doesNotContain("data-leaves-site");

    stranger.authorize(Visitor.CALLBACK, "v".repeat(43)).expect(302);

    assertThat(stranger.get("/login").body()).contains("data-leaves-site");
  }

  @Test
  void eachTabReturnsToThePageThatAskedForItsLogin() {
    Visitor tabs = browser.stranger();
    String first = tabs.get("/checkout/2").redirect();
    tabs.get("/orders").redirect();
    assertThat(tabs.get(first).body()).contains("name=\"next\" value=\"/checkout/2\"");
    Map<String, String> form =
        Map.of("username", email, "password", Visitor.PASSWORD, "next", "/checkout/2");

    assertThat(tabs.submit(first, "/login", form).redirect()).endsWith("/checkout/2");
  }

  @Test
  void loginReturnsToNoOtherSite() {
    Map<String, String> form =
        Map.of("username", email, "password", Visitor.PASSWORD, "next", "//other.example");

    assertThat(browser.stranger().submit("/login", "/login", form).redirect())
        .doesNotContain("other.example");
  }

  @Test
  void tabThatIsOlderThanTheLoginCanLogOut() {
    Map<String, String> form = Map.of("_csrf", "of an earlier login");
    browser.post("/logout", form, "Sec-Fetch-Site", "cross-site").expect(403);

    assertThat(browser.post("/logout", form, "Sec-Fetch-Site", "same-origin").redirect())
        .endsWith("logout");

    browser.get("/account").expect(302);
  }

  @Test
  void secondSubmitOfARegistrationSucceedsToo() {
    Map<String, String> form =
        Map.of("email", "again-" + email, "name", "Eve", "password", Visitor.PASSWORD);

    for (int submit = 0; submit < 2; submit++) {
      browser.stranger().submit("/register", "/register", form).expect(302);
    }
  }

  @Test
  void wrongPasswordsInRegistrationsCountAgainstTheLimitOfLogins() {
    Visitor stranger = browser.stranger();
    Map<String, String> form = Map.of("email", email, "name", "Eve", "password", "a wrong one");

    assertThat(
            IntStream.range(0, 100)
                .map(attempt -> stranger.submit("/register", "/register", form).status())
                .dropWhile(status -> status == 400)
                .findFirst())
        .hasValue(429);
  }

  @Test
  @SuppressWarnings("unchecked") // The type of the repository's sessions is not public.
  void idleSessionExpires(RunningShop shop) {
    FindByIndexNameSessionRepository<Session> sessions =
        shop.context.getBean(FindByIndexNameSessionRepository.class);
    browser.get("/account").expect(200);

    for (Session session : sessions.findByPrincipalName(email).values()) {
      session.setLastAccessedTime(Instant.now().minus(session.getMaxInactiveInterval()));
      sessions.save(session);
    }

    assertThat(browser.get("/account").expect(302).header("Location")).contains("/login");
  }

  @Test
  @Tag("long")
  void registrationExplainsWhatIsWrong() {
    assertThat(register(email, Visitor.PASSWORD)).contains("already registered");
    assertThat(register("orders", "short")).contains("The email must", "at least 8");
    assertThat(register("long@shop.example", "ü".repeat(40))).contains("This password is too long");
    assertThat(register("x".repeat(200) + "@shop.example", Visitor.PASSWORD))
        .contains("at most 200 characters");
  }

  /** Normalizing the accents and converting to lower case both take quadratic time. */
  @Test
  @Tag("long")
  void overlongAddressIsTruncatedBeforeItIsProcessed() {
    String accents = "a@a" + "\u0301".repeat(5_000) + "\u0316".repeat(5_000);

    assertThat(register(accents, Visitor.PASSWORD))
        .contains("at most 200 characters")
        .doesNotContain("\u0316");
    assertThat(browser.stranger().logIn("Σ".repeat(10_000), "a password").header("Location"))
        .endsWith("error");
  }

  private String register(String address, String password) {
    Map<String, String> form = Map.of("email", address, "name", "Eve", "password", password);
    return browser.stranger().submit("/register", "/register", form).expect(400).body();
  }

  @Test
  void foreignHostNameGetsNoTokenDespiteThePublishedSecret(RunningShop shop) throws IOException {
    String secret = Base64.getEncoder().encodeToString("warehouse:demo-secret".getBytes(UTF_8));
    String request =
        """
        POST /oauth2/token HTTP/1.0
        Host: other.test
        X-Forwarded-Host: localhost
        Authorization: Basic %s
        Content-Type: application/x-www-form-urlencoded
        Content-Length: 29

        grant_type=client_credentials\
        """
            .formatted(secret);
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), shop.url.getPort())) {
      socket.getOutputStream().write(request.replace("\n", "\r\n").getBytes(UTF_8));

      assertThat(socket.getInputStream()).asString(UTF_8).startsWith("HTTP/1.1 403");
    }
  }

  @Test
  void headerLearnsWhoIsLoggedInWithoutCreatingASession(RunningShop shop) {
    Visitor browser = shop.visitor();
    assertThat(browser.get("/session").text("user")).isEmpty();
    assertThat(browser.cookies()).isEmpty();

    String email = browser.register(Map.of());

    assertThat(browser.get("/session").text("user")).isEqualTo(email);
  }
}
