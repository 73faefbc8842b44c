package io.ashlar.loadbalancer.proxy.upstream;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.NettyLeaks;
import io.ashlar.loadbalancer.proxy.message.HeadParser;
import io.ashlar.loadbalancer.proxy.message.MalformedMessageException;
import io.ashlar.loadbalancer.proxy.message.RequestHead;
import io.ashlar.loadbalancer.proxy.transport.LoopBuffers;
import io.ashlar.loadbalancer.proxy.transport.MemoryBudget;
import io.ashlar.loadbalancer.proxy.transport.MessageChannel;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Which connection a request gets. The time is virtual. */
@ExtendWith(NettyLeaks.class)
class IdleConnectionsTest {

  private final EmbeddedChannel first = new EmbeddedChannel();
  private final EmbeddedChannel second = new EmbeddedChannel();
  private final LoopBuffers buffers = new LoopBuffers(new MemoryBudget(() -> 1 << 30).newShare());
  private final AtomicLong nanos = new AtomicLong();
  private final AtomicInteger total = new AtomicInteger();
  private final IdleConnections pool = new IdleConnections(nanos::get, total);
  private final RequestHead get = request("GET");
  private final RequestHead post = request("POST");

  IdleConnectionsTest() throws MalformedMessageException {}

  private static RequestHead request(String method) throws MalformedMessageException {
    return HeadParser.request((method + " / HTTP/1.1\r\nHost: a\r\n\r\n").getBytes(ISO_8859_1));
  }

  private Http1ServerConnection add(EmbeddedChannel channel) {
    Http1ServerConnection connection =
        new Http1ServerConnection(null, new MessageChannel(channel, buffers));
    pool.add(connection);
    return connection;
  }

  @Test
  void skipsClosedConnections() {
    Http1ServerConnection open = add(first);
    add(second);
    second.close().syncUninterruptibly();

    assertThat(pool.take(get)).isSameAs(open);
    assertThat(pool.take(get)).isNull();
    assertThat(total.get()).isZero();
  }

  /** The server may close the idle connection at any time, and a POST cannot be sent again. */
  @Test
  void opensAConnectionForAPostUntilTheServerHasKeptAnotherOne() {
    Http1ServerConnection oldest = add(first);
    Http1ServerConnection latest = add(second);
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
    assertThat(pool.take(post)).as("both idle for the same time").isNull();
    assertThat(pool.take(get)).isSameAs(latest);
    assertThat(pool.take(get)).isSameAs(oldest);

    pool.add(oldest);
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
    pool.add(latest);

    assertThat(pool.take(post)).isSameAs(latest);
  }

  @Test
  void opensConnectionsForPostsAgainAfterTheServerHasClosedOneEarly() {
    add(first);
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
    Http1ServerConnection latest = add(second);
    assertThat(pool.take(post)).isSameAs(latest);
    pool.add(latest);

    pool.remove(latest); // as after its end
    pool.add(latest);

    assertThat(pool.take(post)).isNull();
  }

  /**
   * Fails if POST requests leave more and more idle connections behind, which occupy the server.
   */
  @Test
  void closesAsManyConnectionsAsItHasOpenedBesideIdleOnes() {
    Http1ServerConnection oldest = add(first);
    add(second);
    assertThat(pool.take(post)).isNull();

    Http1ServerConnection latest = add(new EmbeddedChannel());

    assertThat(second.isOpen()).isFalse();
    assertThat(total.get()).isEqualTo(2);
    assertThat(pool.take(get)).isSameAs(latest);
    assertThat(pool.take(get)).isSameAs(oldest);
  }

  /**
   * A request every 20 ms to a server that keeps its connections. Fails if each POST gets a new one
   * until the server closes the only idle one, which some servers never do.
   */
  @Test
  void usesConnectionsAgainIfThereAreOnlyPosts() {
    int opened = 0;
    for (int i = 0; i < 100; i++) {
      Http1ServerConnection used = pool.take(post);
      if (used == null) {
        add(new EmbeddedChannel());
        opened++;
      } else {
        pool.add(used);
      }
      nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(20));
    }

    assertThat(opened).isLessThan(30);
    assertThat(total.get()).isEqualTo(2);
  }
}
