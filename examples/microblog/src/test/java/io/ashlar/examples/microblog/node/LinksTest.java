package io.ashlar.examples.microblog.node;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.examples.microblog.platform.Broadcast;
import io.ashlar.examples.microblog.platform.Notice;
import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.network.TcpTransport;
import io.ashlar.network.Transport;
import io.ashlar.rpc.RpcClient;
import io.ashlar.rpc.RpcServer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class LinksTest {
  @Test
  void processBehindACutLinkForgetsEverythingWhenTheLinkReturns() {
    List<Notice> received = new CopyOnWriteArrayList<>();
    Firewall firewall = new Firewall();
    try (RpcServer other =
            RpcServer.builder()
                .service(
                    Notice.Receiver.class,
                    notice -> CompletableFuture.completedFuture(received.add(notice)))
                .build();
        Transport transport = firewall.guard(TcpTransport.ofDefaults())) {
      firewall.block(Set.of(other.port()));
      try (Broadcast broadcast =
          new Broadcast(
              "self",
              EndpointSource.fixed(Endpoint.of("other", "127.0.0.1", other.port())),
              endpoint ->
                  RpcClient.builder()
                      .source(EndpointSource.fixed(endpoint))
                      .transport(transport)
                      .failFast()
                      .build())) {
        broadcast.send(Notice.of(Notice.Kind.VIEWER, "ada"));
        assertThat(received).isEmpty();

        firewall.block(Set.of());

        eventually(() -> assertThat(received).containsOnly(Notice.EVERYTHING));
      }
    }
  }
}
