package io.ashlar.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EndpointTest {
  private final Endpoint endpoint = Endpoint.of("a", "stock-1.example", 8080);

  @Test
  void withMethodsReturnModifiedCopies() {
    Endpoint other =
        endpoint.withWeight(5).withZone("eu-1").withPriority(1).withMetadata(Map.of("disk", "ssd"));

    assertThat(other)
        .isEqualTo(new Endpoint("a", endpoint.address(), 5, "eu-1", 1, Map.of("disk", "ssd")));
    assertThat(endpoint.weight()).isEqualTo(1);
  }

  @Test
  void copiesItsMetadataDefensively() {
    Map<String, String> metadata = new HashMap<>(Map.of("disk", "ssd"));

    Endpoint other = endpoint.withMetadata(metadata);
    metadata.clear();

    assertThat(other.metadata()).containsEntry("disk", "ssd");
  }

  @Test
  void rejectsInvalidArguments() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Endpoint.of("", "stock-1.example", 8080))
        .withMessageContaining("stock-1.example");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> endpoint.withWeight(65_536))
        .withMessage("weight=65536 of endpoint a, must be from 0 to 65535");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> endpoint.withPriority(-1))
        .withMessageContaining("priority=-1");
  }

  @Test
  void hostAndPortFormAUrl() {
    assertThat(endpoint.host() + ":" + endpoint.port()).isEqualTo("stock-1.example:8080");
    assertThat(Endpoint.of("a", "::1", 80).host()).isEqualTo("[::1]");
    assertThat(Endpoint.of("a", "[::1]", 80).host()).isEqualTo("[::1]");
  }

  @Test
  void hostOfAResolvedEndpointIsTheChosenAddress() throws UnknownHostException {
    InetAddress chosen = InetAddress.getByAddress("stock.example", new byte[] {10, 0, 0, 7});

    Endpoint resolved = new Endpoint("a", new InetSocketAddress(chosen, 80), 1, "", 0, Map.of());

    assertThat(resolved.host()).isEqualTo("10.0.0.7");
  }
}
