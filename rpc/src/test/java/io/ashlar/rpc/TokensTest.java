package io.ashlar.rpc;

import static io.ashlar.rpc.Resources.clientOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import io.ashlar.rpc.auth.AccessToken;
import io.ashlar.rpc.auth.BearerTokens;
import io.ashlar.rpc.auth.ClientCredentials;
import io.ashlar.rpc.auth.JwtAuthentication;
import io.ashlar.rpc.auth.JwtAuthenticationBuilder;
import io.ashlar.rpc.auth.JwtPrincipal;
import io.ashlar.testkit.Tier;
import java.lang.reflect.Proxy;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.security.Principal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import no.nav.security.mock.oauth2.MockOAuth2Server;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tokens of a real provider, and the known attacks on them. */
@Timeout(180)
@Tag("ci")
class TokensTest {
  private static final String ISSUER = "https://id.example";
  private static final RSAKey ATTACKER = Issuer.key("key2");

  // snippet: allow
  interface Orders {
    @Allow("orders:write")
    String place(String item);
  }

  // end

  @Allow
  interface Accounts {
    String me();

    @Allow(anonymous = true)
    boolean isKnown();
  }

  interface Forgotten {
    void purge();
  }

  @RegisterExtension final Resources resources = new Resources();
  private final AtomicLong nanos = new AtomicLong();
  private final AtomicInteger loads = new AtomicInteger();

  /** The provider has a key for each of its tenants; these are published as those of the issuer. */
  private volatile List<String> published = List.of("key1");

  private volatile boolean reachable = true;
  private RpcServer server;
  private RpcClient client;

  private MockOAuth2Server startProvider() throws Exception {
    MockOAuth2Server provider = new MockOAuth2Server();
    provider.start();
    resources.closing(provider::shutdown);
    // On a busy machine, the provider's first token takes longer than ClientCredentials waits.
    HttpRequest first =
        HttpRequest.newBuilder(provider.tokenEndpointUrl("shop").uri())
            .header("Content-Type", "application/x-www-form-urlencoded")
            .POST(
                BodyPublishers.ofString(
                    "grant_type=client_credentials&client_id=a&client_secret=b"))
            .build();
    assertThat(HttpClient.newHttpClient().send(first, BodyHandlers.ofString()).body())
        .contains("access_token");
    return provider;
  }

  private static JWK keyOf(String id) {
    return Issuer.key(id).toPublicJWK();
  }

  private String publishedKeys() throws Exception {
    loads.incrementAndGet();
    if (!reachable) {
      throw new ConnectException("no route");
    }
    List<JWK> keys = new ArrayList<>();
    for (String tenant : published) {
      keys.add(keyOf(tenant));
    }
    return new JWKSet(keys).toString();
  }

  private JwtAuthenticationBuilder jwt() {
    return JwtAuthentication.builder()
        .issuer(ISSUER)
        .audience("orders")
        .keys(this::publishedKeys)

        // Each reading advances the time beyond the minimum interval between two loads.
        .ticker(() -> nanos.addAndGet(TimeUnit.SECONDS.toNanos(1)));
  }

  private void start(RpcServerBuilder builder, JwtAuthentication jwt) {
    Accounts accounts =
        new Accounts() {
          @Override
          public String me() {
            return JwtPrincipal.current().orElseThrow().getName();
          }

          @Override
          public boolean isKnown() {
            return JwtPrincipal.current().isPresent();
          }
        };
    server =
        resources.closing(
            builder
                .authenticator(jwt)
                .service(Orders.class, item -> item)
                .service(Accounts.class, accounts)
                .service(Forgotten.class, () -> {})
                .build());
    client = resources.closing(clientOf(server).retry(retry -> retry.maxAttempts(1)).build());
  }

  private void start() {
    start(RpcServer.builder(), jwt().build());
  }

  private static String token(String key, Object... claims) {
    return Issuer.token(Issuer.key(key), claims);
  }

  private static JWTClaimsSet validClaims() throws Exception {
    return SignedJWT.parse(token("key1")).getJWTClaimsSet();
  }

  private static String signed(JWSHeader.Builder header, JWTClaimsSet claims, JWSSigner signer)
      throws JOSEException {
    SignedJWT token = new SignedJWT(header.build(), claims);
    token.sign(signer);
    return token.serialize();
  }

  private static String forged(String keyId, JWTClaimsSet claims) throws JOSEException {
    return signed(
        new JWSHeader.Builder(JWSAlgorithm.RS256).keyID(keyId).jwk(ATTACKER.toPublicJWK()),
        claims,
        new RSASSASigner(ATTACKER));
  }

  private static String outcome(String token, Runnable call) {
    try {
      return Metadata.empty()
          .with("authorization", "bearer " + token)
          .call(() -> {
            call.run();
            return "ok";
          });
    } catch (RpcException e) {
      assertThat(e.maybeExecuted()).isFalse();
      return e.code() + ": " + e.reason();
    }
  }

  private String order(String token) {
    return outcome(token, () -> client.service(Orders.class).place("tea"));
  }

  @Test
  void serviceGetsItsTokenFromTheProviderAndTheServerItsKeys() throws Exception {
    MockOAuth2Server provider = startProvider();
    String issuer = provider.issuerUrl("shop").toString();
    URI jwks = provider.jwksUrl("shop").uri();
    URI tokenEndpoint = provider.tokenEndpointUrl("shop").uri();

    // snippet: jwt
    JwtAuthentication jwt =
        JwtAuthentication.builder().issuer(issuer).audience("orders").keys(jwks).build();
    BearerTokens tokens =
        BearerTokens.of(new ClientCredentials(tokenEndpoint, "checkout", "secret", "orders"));
    // end
    start(RpcServer.builder(), jwt);

    assertThat(
            resources
                .closing(clientOf(server).interceptor(tokens).build())
                .service(Accounts.class)
                .me())
        .isEqualTo("checkout");
    assertThatThrownBy(new ClientCredentials(provider.url("/nowhere").uri(), "a", "b")::call)
        .hasMessageContaining("has responded with 40");
  }

  @Test
  void methodsAreDeniedUnlessTheirAnnotationAllowsTheCaller() {
    start();

    assertThat(order(token("key1"))).isEqualTo("ok");
    assertThat(order(token("key1", "scope", "", "scp", List.of("orders:write")))).isEqualTo("ok");
    assertThat(order(token("key1", "scope", "orders:writer")))
        .isEqualTo("PERMISSION_DENIED: the token lacks the scope orders:write");
    assertThat(outcome(token("key1"), client.service(Forgotten.class)::purge))
        .contains("PERMISSION_DENIED", "no @Allow");
    assertThatThrownBy(client.service(Accounts.class)::me).hasMessageContaining("UNAUTHENTICATED");
    assertThat(client.service(Accounts.class).isKnown()).isFalse();
  }

  @Test
  void forgedAndIncompleteTokensAreRejected() throws Exception {
    start();
    JWTClaimsSet claims = validClaims();
    byte[] publicKey = keyOf("key1").toRSAKey().toPublicKey().getEncoded();
    Map<String, String> attacks = new TreeMap<>();
    attacks.put("alg=none", new PlainJWT(claims).serialize());
    attacks.put(
        "public key as HMAC secret",
        signed(
            new JWSHeader.Builder(JWSAlgorithm.HS256).keyID("key1"),
            claims,
            new MACSigner(publicKey)));
    attacks.put("embedded key", forged("key1", claims));
    attacks.put("no key id", forged(null, claims));
    attacks.put("no signature", token("key1").replaceAll("[^.]*$", ""));
    attacks.put("no aud", token("key1", "aud", null));
    attacks.put("other aud", token("key1", "aud", "billing"));
    attacks.put(
        "no exp",
        signed(
            new JWSHeader.Builder(JWSAlgorithm.RS256),
            new JWTClaimsSet.Builder(claims).expirationTime(null).build(),
            new RSASSASigner(Issuer.key("key1"))));
    attacks.put("empty sub", token("key1", "sub", ""));
    attacks.put("exp is null", token("key1", "exp", null));
    attacks.put("expired", token("key1", "exp", Instant.now().getEpochSecond() - 60));
    attacks.put("not yet valid", token("key1", "nbf", Instant.now().getEpochSecond() + 600));
    attacks.put("other issuer", token("key1", "iss", ISSUER + "/other"));
    attacks.put("garbage", "a.b.c");

    attacks.forEach(
        (name, token) -> assertThat(order(token)).as(name).startsWith("UNAUTHENTICATED"));
    assertThat(order(token("key1"))).isEqualTo("ok");
  }

  /** Each new key signs tokens from the moment at which it is published. */
  @Test
  void keysRotateUnderLoadWhileAnAttackerSendsRandomKeyIds() throws Exception {
    start(RpcServer.builder(), jwt().ticker(System::nanoTime).build());
    JWTClaimsSet claims = validClaims();
    AtomicReference<String> current = new AtomicReference<>(token("key1"));
    AtomicBoolean running = new AtomicBoolean(true);
    AtomicInteger valid = new AtomicInteger();
    AtomicInteger forgeries = new AtomicInteger();
    Set<String> accepted = ConcurrentHashMap.newKeySet();
    long start = System.nanoTime();
    ExecutorService threads = Executors.newCachedThreadPool();
    resources.closing(threads::shutdownNow);
    List<Future<?>> callers = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      boolean attacks = i >= 2;
      callers.add(
          threads.submit(() -> {
            while (running.get()) {
              if (attacks) {
                assertThat(order(forged(UUID.randomUUID().toString(), claims)))
                    .startsWith("UNAUTHENTICATED");
                forgeries.incrementAndGet();
              } else {
                String token = current.get();
                assertThat(order(token)).isEqualTo("ok");
                accepted.add(token);
                valid.incrementAndGet();
              }
            }
            return null;
          }));
    }

    for (int key = 2; key <= Tier.select(3, 5, 50); key++) {
      int before = valid.get();
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() ->
              (accepted.contains(current.get()) && valid.get() > before + 200)
                  || callers.stream().anyMatch(Future::isDone));
      String next = token("key" + key);
      published = List.of("key" + (key - 1), "key" + key);
      current.set(next);
    }
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> accepted.contains(current.get()) || callers.stream().anyMatch(Future::isDone));
    running.set(false);

    for (Future<?> caller : callers) {
      caller.get();
    }
    assertThat(order(token("key1"))).as("a withdrawn key").startsWith("UNAUTHENTICATED");
    assertThat((long) loads.get())
        .isLessThanOrEqualTo(2 + (System.nanoTime() - start) / 500_000_000);
    System.out.printf(
        "%d keys: %d valid calls accepted, %d forged ones rejected, %d loads%n",
        accepted.size(), valid.get(), forgeries.get(), loads.get());
  }

  @Test
  void knownKeysSurviveAnUnreachableProviderForAnHour() {
    start();
    String token = token("key1");
    assertThat(order(token)).isEqualTo("ok");

    reachable = false;
    nanos.addAndGet(TimeUnit.MINUTES.toNanos(50));
    assertThat(order(token)).isEqualTo("ok");
    assertThat(order(token("key2"))).startsWith("UNAVAILABLE");
    nanos.addAndGet(TimeUnit.MINUTES.toNanos(20));
    assertThat(order(token)).startsWith("UNAVAILABLE");
    reachable = true;

    assertThat(order(token)).isEqualTo("ok");
  }

  @Test
  void callThatWaitsForTheProviderBlocksNoThread() {
    CompletableFuture<Void> responds = new CompletableFuture<>();
    start(
        RpcServer.builder().nonBlocking(),
        jwt()
            .keys(() -> {
              responds.join();
              return publishedKeys();
            })
            .build());
    String token = token("key1");

    CompletableFuture<String> waiting = CompletableFuture.supplyAsync(() -> order(token));
    await().until(() -> server.engine().handlers().budget().usedBytes() > 0);

    assertThat(client.service(Accounts.class).isKnown()).isFalse();
    responds.complete(null);
    assertThat(waiting.join()).isEqualTo("ok");
  }

  @Test
  void clientRenewsItsTokenBeforeItExpires() {
    start();
    AtomicLong nanos = new AtomicLong();
    AtomicInteger issued = new AtomicInteger();
    BearerTokens tokens =
        BearerTokens.of(
            () -> {
              if (!reachable) {
                throw new ConnectException("no route");
              }
              return new AccessToken(
                  token("key1", "sub", "token " + issued.incrementAndGet()),
                  Duration.ofSeconds(100));
            },
            nanos::get);
    Accounts accounts =
        resources.closing(clientOf(server).interceptor(tokens).build()).service(Accounts.class);
    assertThat(accounts.me()).isEqualTo("token 1");

    nanos.addAndGet(TimeUnit.SECONDS.toNanos(60));
    assertThat(accounts.me()).as("without waiting").isEqualTo("token 1");
    await().until(() -> accounts.me().equals("token 2"));
    reachable = false;
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(95));
    assertThat(accounts.me()).isEqualTo("token 2");
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(10));

    assertThatThrownBy(accounts::me)
        .hasMessageContainingAll("UNAVAILABLE", "no access token", "no route");
  }

  @Test
  void tokenThatAServerRejectsIsReplaced() {
    start();
    Queue<String> issued = new ConcurrentLinkedQueue<>(List.of("revoked", token("key1")));
    Accounts accounts =
        resources
            .closing(
                clientOf(server)
                    .interceptor(
                        BearerTokens.of(
                            () -> new AccessToken(issued.remove(), Duration.ofHours(1))))
                    .build())
            .service(Accounts.class);

    assertThatThrownBy(accounts::me).hasMessageContaining("UNAUTHENTICATED");

    await().ignoreExceptions().until(() -> accounts.me().equals("ada"));
  }

  @Test
  void keyThatIsReplacedUnderItsOldIdIsLoadedAgain() throws Exception {
    AtomicReference<JWK> key = new AtomicReference<>(keyOf("key1"));
    start(RpcServer.builder(), jwt().keys(() -> new JWKSet(key.get()).toString()).build());
    assertThat(order(token("key1"))).isEqualTo("ok");

    key.set(new RSAKey.Builder(ATTACKER).keyID("key1").build());

    assertThat(order(forged("key1", validClaims()))).isEqualTo("ok");
  }

  @Test
  void callWaitsForItsTokenOnlyUntilItsDeadline() {
    start();
    CompletableFuture<AccessToken> never = new CompletableFuture<>();
    resources.closing(() -> never.cancel(true));
    RpcClient impatient =
        resources.closing(
            clientOf(server)
                .timeout(Duration.ofMillis(20))
                .interceptor(BearerTokens.of(never::join))
                .build());

    assertThatThrownBy(impatient.service(Accounts.class)::me)
        .message()
        .containsPattern("no access token.*within \\d\\d? ms");
  }

  @Test
  void annotationIsNeverIgnored() {
    Orders stricter =
        new Orders() {
          @Override
          @Allow("admin")
          public String place(String item) {
            return item;
          }
        };
    RpcServerBuilder open = RpcServer.builder().service(Orders.class, item -> item);

    assertThatThrownBy(RpcServer.builder().service(Orders.class, stricter)::build)
        .hasMessageContaining("move it to the interface");
    assertThatThrownBy(open::build).hasMessageContaining("add JwtAuthentication");
    assertThatThrownBy(
            open.authenticator(call -> CompletableFuture.completedFuture(() -> "guest"))::build)
        .hasMessageContaining("does not check them");
    assertThatThrownBy(RpcServer.builder().service(Contradictory.class, () -> {})::build)
        .hasMessageContaining("is anonymous and has scopes or roles");
    Authenticator nobody =
        new Authenticator() {
          @Override
          public CompletionStage<Principal> authenticate(IncomingCall call) {
            return CompletableFuture.completedFuture(null);
          }

          @Override
          public boolean checksPermissions() {
            return true;
          }
        };
    client =
        resources.closing(
            clientOf(
                    resources.closing(
                        RpcServer.builder()
                            .service(Orders.class, item -> item)
                            .authenticator(nobody)
                            .build()))
                .build());
    assertThat(order("any")).startsWith("PERMISSION_DENIED");
  }

  @Allow(anonymous = true, roles = "admin")
  interface Contradictory {
    void wipe();
  }

  @Allow("admin")
  interface AdminAccounts extends Accounts {}

  interface Purging {
    @Allow("admin")
    void purge();
  }

  interface TwoParents extends Forgotten, Purging {}

  @Test
  void inheritedAnnotationsThatDifferAreRejected() {
    AdminAccounts admin =
        (AdminAccounts)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {AdminAccounts.class},
                (proxy, method, values) -> null);

    assertThatThrownBy(RpcServer.builder().service(AdminAccounts.class, admin)::build)
        .hasMessageContaining("inherits different @Allow");
    assertThatThrownBy(RpcServer.builder().service(TwoParents.class, () -> {})::build)
        .hasMessageContaining("inherits different @Allow");
  }

  @Test
  void unusableKeyDoesNotDisableTheOthers() {
    start(
        RpcServer.builder(),
        jwt().keys(() -> "{\"keys\":[{\"kty\":\"EC\"}," + keyOf("key1") + "]}").build());

    assertThat(order(token("key1"))).isEqualTo("ok");
  }

  @Test
  void mistakesInTheConfigurationAreNamed() {
    assertThatThrownBy(JwtAuthentication.builder().issuer(ISSUER)::build)
        .hasMessageContaining("audience");
    assertThatThrownBy(() -> jwt().keys(URI.create("http://id.example/jwks")))
        .hasMessageContaining("must be https");
    assertThatThrownBy(() -> jwt().clockSkew(Duration.ofDays(1))).hasMessageContaining("clockSkew");
    assertThatThrownBy(() -> new AccessToken("secret", Duration.ZERO))
        .hasMessageNotContaining("secret");
  }

  interface Administration {
    @Allow(roles = "admin")
    void reset();
  }

  @Test
  void rolesComeFromTheConfiguredClaimAndNeverFromScopes() {
    start(
        RpcServer.builder().service(Administration.class, () -> {}),
        jwt().rolesClaim("realm_access", "roles").build());
    Runnable reset = client.service(Administration.class)::reset;

    assertThat(outcome(token("key1", "realm_access", Map.of("roles", List.of("admin"))), reset))
        .isEqualTo("ok");
    assertThat(outcome(token("key1", "scope", "admin", "roles", List.of("admin")), reset))
        .isEqualTo("PERMISSION_DENIED: the token lacks the role admin");
  }

  /** A call with a guest's token ran with the rights of the service. */
  @Test
  void tokenOfACallIsNotReplacedByTheServicesToken() {
    start();
    client =
        resources.closing(
            clientOf(server)
                .interceptor(
                    BearerTokens.of(() -> new AccessToken(token("key1"), Duration.ofHours(1))))
                .build());

    assertThatThrownBy(() -> order("guest"))
        .hasMessageContaining("has an authorization entry already");
  }

  interface AdminOrders extends Orders {
    @Override
    @Allow("admin")
    String place(String item);
  }

  @Test
  void annotationOfASubinterfaceThatTheHandlerImplementsIsNotIgnored() {
    AdminOrders handler = item -> item;

    assertThatThrownBy(RpcServer.builder().service(Orders.class, handler)::build)
        .hasMessageContaining("AdminOrders, where it has no effect");
  }

  interface Store<T> {
    @Allow("admin")
    void put(T value);
  }

  interface Names extends Store<String> {
    @Override
    void put(String value);
  }

  interface IdempotentPurging extends Purging {
    @Override
    @Idempotent
    void purge();
  }

  /** Java does not inherit the annotations of methods, so these ran for every caller. */
  @Test
  void overridingMethodCannotDropItsAnnotation() {
    assertThatThrownBy(RpcServer.builder().service(IdempotentPurging.class, () -> {})::build)
        .hasMessageContaining("repeat the annotation");
    assertThatThrownBy(RpcServer.builder().service(Names.class, value -> {})::build)
        .hasMessageContaining("repeat the annotation");
  }

  /** The first call after a quiet time started the renewal, and was checked with the old keys. */
  @Test
  void idleServerRejectsAKeyThatWasWithdrawnLongAgo() {
    start();
    String token = token("key1");
    assertThat(order(token)).isEqualTo("ok");

    published = List.of("key2");
    nanos.addAndGet(TimeUnit.MINUTES.toNanos(55));

    assertThat(order(token)).startsWith("UNAUTHENTICATED");
  }
}
