package io.ashlar.examples.shop.attack;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.SourcePatch;
import io.ashlar.examples.shop.RunningShop;
import io.ashlar.examples.shop.ShopApplication;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** An attack that cannot succeed proves nothing. So each one meets a shop without its defence. */
@Tag("soak")
class WeakenedShopTest {
  private static final String ROOT = "io.ashlar.examples.shop";
  private static final String CLIENT = "spring.security.oauth2.authorizationserver.client.partner.";

  /** A mistake in the source or in the properties, and the attacks that it permits. */
  private record Weakness(SourcePatch patch, Map<String, String> properties, List<String> attacks) {
    @Override
    public String toString() {
      return attacks.toString();
    }
  }

  static List<Weakness> weaknesses() {
    return List.of(
        mutant(
            "catalog/Products",
            "where.add(\"category = ?\", query.category());",
            "where.sql.append(\" AND category = '\" + query.category() + \"'\");",
            "SQL injection in a filter"),
        mutant(
            "catalog/Products",
            "SORTABLE.get(field)",
            "SORTABLE.getOrDefault(field, new Column(field, \"text\", Product::id))",
            "SQL injection in the sort order"),
        mutant(
            "platform/Templates",
            "escapeHTML(true)",
            "escapeHTML(false)",
            "reflected XSS",
            "stored XSS"),
        mutant(
            "platform/Security",
            "csrf.ignoringRequestMatchers(Security::isOwnLoginOrLogout)",
            "csrf.disable()",
            "CSRF"),
        mutant("platform/Security", "frames.deny()", "frames.disable()", "clickjacking"),
        mutant(
            "platform/Security",
            "fixation.changeSessionId()",
            "fixation.none()",
            "session fixation"),
        mutant(
            "platform/Sessions",
            "setUseHttpOnlyCookie(true)",
            "setUseHttpOnlyCookie(false)",
            "cookie theft by a script"),
        mutant(
            "platform/Tokens",
            "return decoder;",
            """
            return token -> {
              try {
                var claims = com.nimbusds.jwt.JWTParser.parse(token).getJWTClaimsSet();
                return org.springframework.security.oauth2.jwt.Jwt.withTokenValue(token).header("alg", "any")
                    .subject(claims.getSubject()).claim(ROLES, claims.getClaim(ROLES)).build();
              } catch (java.text.ParseException e) { throw new IllegalStateException(e); }
            };
            """,
            "token without a signature",
            "token with a changed role",
            "token with the attacker's key",
            "public key as an HMAC secret"),
        mutant(
            "platform/Tokens",
            "JwtTimestampValidator(Duration.ZERO)",
            "JwtTimestampValidator()",
            "expired token"),
        setting(CLIENT + "token.reuse-refresh-tokens", "true", "stolen refresh token"),
        setting(CLIENT + "require-proof-key", "false", "stolen authorization code"),
        setting(
            CLIENT + "registration.redirect-uris",
            Visitor.CALLBACK + ",https://partner.example.evil.example/callback",
            "code sent to the attacker's site"),
        mutant(
            "orders/Orders",
            "!order.customer().equals(customer)",
            "order.customer().isEmpty()",
            "read another user's order",
            "cancel another user's order"),
        mutant(
            "platform/Security",
            "\"ROLE_ADMIN\"",
            "\"ROLE_CUSTOMER\"",
            "customer changes the catalog"),
        mutant(
            "accounts/AccountPages",
            "/* admin= */ false",
            "((org.springframework.web.context.request.ServletRequestAttributes) org.springframework.web.context.request.RequestContextHolder.getRequestAttributes()).getRequest().getParameter(\"admin\") != null",
            "mass assignment of a role"),
        mutant("orders/Orders", "@Min(1) ", "", "negative quantity"),
        mutant(
            "orders/OrderApi",
            "user.getName(), key, input",
            "user.getName(), \"\" + UUID.randomUUID(), input",
            "replayed order"),
        mutant("payments/Webhook", ".update() == 0", ".update() < 0", "replayed webhook"),
        mutant(
            "payments/Webhook",
            "signature.getBytes(UTF_8)",
            "expected.getBytes(UTF_8)",
            "webhook with a forged nonce"),
        setting("management.endpoints.web.exposure.include", "*", "secrets from the actuator"),
        setting(
            "spring.jackson.factory.constraints.read.max-document-length", "-1", "oversized JSON"),
        setting("shop.limits.login.burst", "1000", "password guessing"),
        setting("ashlar.guards.orders.rate-limit.burst", "10000", "flood of orders"),
        setting("shop.limits.address.burst", "10000", "flood of requests"),
        setting("server.forward-headers-strategy", "framework", "flood with forged addresses"));
  }

  private static Weakness mutant(String file, String original, String mistake, String... attacks) {
    return new Weakness(new SourcePatch(ROOT, file, original, mistake), Map.of(), List.of(attacks));
  }

  private static Weakness setting(String property, String value, String attack) {
    return new Weakness(null, Map.of(property, value), List.of(attack));
  }

  @Test
  void everyAttackHasItsWeakness() {
    assertThat(weaknesses().stream().flatMap(weakness -> weakness.attacks().stream()))
        .containsExactlyElementsOf(Attacks.ALL.stream().map(Attack::name).toList());
  }

  @ParameterizedTest
  @MethodSource("weaknesses")
  void attackSucceedsWithoutItsDefence(Weakness weakness) throws Exception {
    Class<?> application =
        weakness.patch() == null ? ShopApplication.class : weakness.patch().load("ShopApplication");
    Map<String, String> properties = new HashMap<>(AttackScriptTest.LIMITS);
    properties.putAll(weakness.properties());

    try (RunningShop shop = new RunningShop(application, properties)) {
      Scene scene = new Scene(shop.visitor());
      for (Attack attack : Attacks.ALL) {
        if (weakness.attacks().contains(attack.name())) {
          Attack.Outcome outcome = attack.attempt().run(scene);
          System.out.println(attack.name() + ": " + outcome);
          assertThat(outcome.succeeded()).as("%s: %s", attack.name(), outcome).isTrue();
        }
      }
    }
  }
}
