package io.ashlar.network.peer;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.ashlar.conventions.LogCapture;
import io.ashlar.network.Certificates;
import io.ashlar.network.Cluster;
import io.ashlar.network.Connection;
import io.ashlar.network.HandlerFactory;
import io.ashlar.network.TcpTransport;
import io.ashlar.network.Tls;
import io.ashlar.network.Transport;
import io.ashlar.network.generated.SequenceCheckingHandler;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.netty.pkitesting.X509Bundle;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The contract over mutual TLS, and the binding of names to certificates. */
@Tag("long")
class TlsPeersTest extends TcpPeersTest {
  private Certificates authority;

  @BeforeEach
  void createAuthority(@TempDir Path folder) throws Exception {
    authority = new Certificates(folder);
  }

  @Override
  Transport newTransport(String machine, String name) {
    return transport(authority.tls(name).withClientAuth(Tls.ClientAuth.REQUIRED));
  }

  private static Transport transport(Tls tls) {
    return TcpTransport.builder().tls(tls).build();
  }

  /** Tries each kind of certificate for the name bob, on each way in which a connection begins. */
  @Seeds(1)
  @Tag("generated")
  void onlyATrustedCertificateWithItsExactNameProvesAMember(
      SeededRandom random, @TempDir Path folder) throws Exception {
    Certificates foreign = new Certificates(folder);
    List<String> names = List.of("bob", "cyd", "bobby", "bo", "Bob", "bob.example", "x.bob");
    for (String dialer : List.of("ada", "bob", "app")) {
      for (String name : names) {
        boolean isAlternative = random.nextBoolean();
        X509Bundle bundle =
            isAlternative
                ? authority.issue("dan", options -> options.addSanDnsName(name))
                : authority.issue(name, options -> options);
        assertThat(isAdmittedAsBob(dialer, bundle, random))
            .as("%s dials, and bob has a certificate for %s", dialer, name)
            .isEqualTo(name.equals("bob"));
      }
      for (X509Bundle worthless :
          List.of(
              foreign.issue("bob", options -> options),
              authority.issue("cyd", options -> options.subject("CN=cyd,OU=bob")),
              authority.issue("cyd", options -> options.addSanRfc822Name("bob@bob")),
              authority.issue(
                  "bob",
                  options ->
                      options.notBefore(Instant.EPOCH).notAfter(Instant.ofEpochSecond(60))))) {
        assertThat(isAdmittedAsBob(dialer, worthless, random)).as("%s dials", dialer).isFalse();
      }
    }
    assertThat(isAdmittedAsBob("bob", null, random)).as("without a certificate").isFalse();
  }

  /**
   * Only the dialer knows the other side's address. Without a bundle, ada asks for no certificate.
   */
  private boolean isAdmittedAsBob(String dialer, X509Bundle bundle, SeededRandom random) {
    X509Bundle shown = bundle == null ? authority.issue("bob", options -> options) : bundle;
    Tls ofBob = authority.tls(shown.getCertificatePathPEM(), shown.getPrivateKeyPEM());
    Tls.ClientAuth demand =
        random.nextBoolean() ? Tls.ClientAuth.REQUIRED : Tls.ClientAuth.OPTIONAL;
    Tls ofAda = authority.tls("ada").withClientAuth(bundle == null ? Tls.ClientAuth.NONE : demand);
    String ada = "ada=" + newAddress("ada");
    String bob = "bob=" + newAddress("bob");
    String nowhere = "=" + address("nowhere");
    Cluster other =
        dialer.equals("app")
            ? Cluster.ofClient(bob)
            : Cluster.of("ada", ada, dialer.equals("ada") ? bob : "bob" + nowhere);
    Cluster claimant = Cluster.of("bob", bob, dialer.equals("bob") ? ada : "ada" + nowhere);
    boolean bobDials = dialer.equals("bob");
    try (Transport first = transport(bobDials ? ofAda : ofBob.withClientAuth(demand));
        Transport second = transport(bobDials ? ofBob : ofAda);
        Peers listening = patient(bobDials ? other : claimant, first)) {
      listening.register("test", Audience.CLIENTS, (peer, message) -> {});
      try (Peers dialling = patient(bobDials ? claimant : other, second)) {
        waitUntil(() -> dialling.status().get(0).reason() != PeerStatus.Reason.PENDING);
        return dialling.status().get(0).isConnected();
      }
    }
  }

  private static Peers patient(Cluster cluster, Transport transport) {
    return Peers.builder(cluster).transport(transport).timeout(Duration.ofMinutes(1)).build();
  }

  @Test
  void memberCannotClaimTheNameOfAnotherWithItsOwnCertificate() {
    Cluster ofAda = Cluster.of("ada", members("ada", "bob", "cyd")).withTls(authority.tls("ada"));
    Cluster forged = Cluster.of("bob", members("ada", "bob", "cyd")).withTls(authority.tls("cyd"));

    try (Peers ada = Peers.open(ofAda);
        Peers forger = Peers.open(forged)) {
      SequenceCheckingHandler channel = record(ada);
      record(forger);

      String reason = "the certificate of bob is for [cyd, localhost]";
      awaitState(forger, "rejects this node: " + reason); // when it dials
      awaitState(ada, "is rejected: " + reason); // when it is dialled
      assertThat(channel.connected).isEmpty();
    }
  }

  @Test
  void nodeWarnsOfItsOwnExpiredCertificate() {
    X509Bundle expired =
        authority.issue(
            "ada", options -> options.notBefore(Instant.EPOCH).notAfter(Instant.ofEpochSecond(60)));
    Tls tls = authority.tls(expired.getCertificatePathPEM(), expired.getPrivateKeyPEM());

    try (LogCapture log = LogCapture.of(Tls.class).quiet().level(Level.WARN)) {
      Peers.open(Cluster.of("ada", members("ada")).withTls(tls)).close();

      assertThat(log.messages())
          .singleElement()
          .asString()
          .contains("CN=ada", ".crt", "has expired");
    }
  }

  @Test
  void memberWithoutACertificateIsRejected() {
    Cluster ofAda = Cluster.of("ada", "ada=" + address("ada"), "bob=" + address("nowhere"));
    start(
        ofAda,
        transport(authority.tls("ada").withClientAuth(Tls.ClientAuth.NONE)),
        builder -> builder);

    awaitState(start("bob", "ada", "bob"), "members need mutual TLS");
  }

  @Test
  void nodeWithoutTlsLearnsThatTheOtherUsesIt() {
    try (LogCapture log = LogCapture.of(Peers.class).quiet().level(Level.WARN)) {
      start("ada", "ada", "bob");
      start(
          Cluster.of("bob", members("ada", "bob")), TcpTransport.ofDefaults(), builder -> builder);

      waitUntil(() -> log.messages().toString().contains("it uses TLS, and this node does not"));
    }
  }

  /** If loopback overruled the list, any application on a member's machine could remove a node. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void onlyAListedCertificateAdministersOnceThereIsAList(boolean isLoopback) {
    Transport transport = newTransport("ada", "ada");
    Cluster cluster = Cluster.of("ada", members("ada"));
    Peers ada =
        start(
            cluster,
            isLoopback ? transport : remote(transport),
            builder -> builder.administrators("ops"));
    record(ada, "admin", Audience.ADMINISTRATORS);

    Peers listed = start("ops", Cluster.ofClient(members("ada")), builder -> builder);
    Peers other = start("app", Cluster.ofClient(members("ada")), builder -> builder);
    SequenceCheckingHandler admitted = record(listed, "admin", Audience.ADMINISTRATORS);
    SequenceCheckingHandler rejected = record(other, "admin", Audience.ADMINISTRATORS);

    waitUntil(() -> admitted.isConnectedWith("ada"));
    waitUntil(() -> other.status(rejected.channel).toString().contains("a listed certificate"));
  }

  /** Returns a transport whose accepted connections seem to come from another machine. */
  private static Transport remote(Transport transport) {
    return proxy(
        Transport.class,
        (proxy, method, arguments) -> {
          if (!method.getName().equals("listen")) {
            return method.invoke(transport, arguments);
          }
          HandlerFactory handlers = (HandlerFactory) arguments[1];
          return transport.listen(
              (InetSocketAddress) arguments[0], connection -> handlers.create(remote(connection)));
        });
  }

  private static Connection remote(Connection connection) {
    return proxy(
        Connection.class,
        (proxy, method, arguments) ->
            method.getName().equals("remoteAddress")
                ? new InetSocketAddress("192.0.2.1", 1)
                : method.invoke(connection, arguments));
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
