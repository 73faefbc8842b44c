package io.ashlar.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.abort;

import io.ashlar.network.name.Names;
import io.ashlar.network.peer.Peers;
import io.ashlar.testkit.process.FreePorts;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterTest {
  @Test
  void membersMayBeListedInOneStringOrInSeveral() {
    Cluster cluster = Cluster.of("bob", "bob=[::1]:2, ada=db-1.example.com:1");

    assertThat(cluster)
        .isEqualTo(Cluster.of("bob", "ada=db-1.example.com:1", "bob=[::1]:2"))
        .hasSameHashCodeAs(cluster.withName("default"))
        .isNotEqualTo(cluster.withDirectory(Path.of("data")))
        .hasToString("Cluster[default, self=bob, members=ada=db-1.example.com:1,bob=[::1]:2]");
    assertThat(cluster.withMembers("bob=b:1").members()).containsOnlyKeys("bob");
  }

  @Test
  void nodeListensOnAllInterfacesUnlessItsHostIsLoopback() {
    Cluster remote = Cluster.of("a", "a=host:7");

    assertThat(Addresses.format(remote.listenAddress())).isEqualTo("*:7");
    assertThat(Cluster.of("a", "a=localhost:7").listenAddress().getAddress().isLoopbackAddress())
        .isTrue();
    assertThat(Addresses.format(remote.withListenAddress("127.0.0.2:8").listenAddress()))
        .isEqualTo("127.0.0.2:8");
    assertThatThrownBy(Cluster.ofClient("a=host:7")::listenAddress).hasMessageContaining("client");
  }

  @Test
  void memberWithALocalIpAddressListensOnlyThereAndOnLoopback() throws IOException {
    InetAddress own =
        NetworkInterface.networkInterfaces()
            .flatMap(NetworkInterface::inetAddresses)
            .filter(address -> address instanceof Inet4Address && !address.isLoopbackAddress())
            .findFirst()
            .orElseGet(() -> abort("this machine has only a loopback interface"));
    int port = FreePorts.next();
    String address = own.getHostAddress() + ":" + port;
    Cluster cluster = Cluster.of("a", "a=" + address);

    try (Peers peers = Peers.open(cluster);
        Socket local = new Socket(InetAddress.getLoopbackAddress(), port)) {
      assertThat(local.isConnected()).isTrue();
      assertThat(peers.describe()).contains("listens at " + address + " and ");
    }
    assertThat(cluster.withListenAddress(address).listenAddresses()).hasSize(1);
  }

  @Test
  void memberBehindNatListensOnAllInterfaces() {
    assertThat(Cluster.of("a", "a=203.0.113.7:7").listenAddresses())
        .containsExactly(new InetSocketAddress(7));
  }

  @Test
  void tlsOfAClusterIsMutual() {
    Cluster cluster = Cluster.of("a", "a=host:7").withTls(Tls.ofDefaults());

    assertThat(cluster.tls()).contains(Tls.ofDefaults().withClientAuth(Tls.ClientAuth.REQUIRED));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "host:1 | member=host:1, must be name=host:port",
        "=host:1 | member=, must be a name",
        "a=host | address=host, must be host:port",
        "a=host:0 | address=host:0",
        "a=host:70000 | address=host:70000",
        "a=:1 | address=:1",
        "a=::1:7 | [::1]:7000",
        "a=http://host:1 | address=http://host:1",
        "a=host:1,a=host:2 | the member a is listed twice",
        "a=host:1,b=host:1 | a and b have the same address",
        "b=host:1 | self=a, must be one of the members [b]"
      })
  void mistakeInTheMembersIsNamed(String members, String message) {
    assertThatThrownBy(() -> Cluster.of("a", members))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(message);
  }

  /** It would be sent as a question mark, and so become the name of another node. */
  @Test
  void nameMustNotContainHalfOfASurrogatePair() {
    String name = "node" + Character.toString(0x1F600);

    assertThat(Names.require("name", name)).isEqualTo(name);
    assertThatThrownBy(() -> Names.require("name", name.substring(0, 5)))
        .hasMessageContaining("Unicode characters");
  }
}
