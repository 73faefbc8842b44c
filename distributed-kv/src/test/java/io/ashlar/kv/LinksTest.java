package io.ashlar.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.network.Connection;
import io.ashlar.network.ConnectionHandler;
import io.ashlar.network.HandlerFactory;
import io.ashlar.network.Transport;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** The connections of a node whose network is the test. */
class LinksTest {
  private final AtomicLong now = new AtomicLong();
  private final Set<Connection> open = new HashSet<>();
  private final Transport transport =
      stub(Transport.class, (proxy, method, arguments) -> connect((HandlerFactory) arguments[1]));

  private static <T> T stub(Class<T> type, InvocationHandler behaviour) {
    return type.cast(
        Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, behaviour));
  }

  private Connection connect(HandlerFactory handlers) {
    ConnectionHandler[] handler = new ConnectionHandler[1];
    Connection connection =
        stub(
            Connection.class,
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "hashCode" -> System.identityHashCode(proxy);
                  case "equals" -> proxy == arguments[0];
                  case "reset" -> {
                    open.remove((Connection) proxy);
                    handler[0].onClosed(null);
                    yield null;
                  }
                  default -> null;
                });
    open.add(connection);
    handler[0] = handlers.create(connection);
    return connection;
  }

  private Links links() {
    Neighbours neighbours = new Neighbours(0, List.of("a", "b"), Duration.ofSeconds(1));
    InetSocketAddress address = InetSocketAddress.createUnresolved("b", 1);
    Greeting greeting = new Greeting(Greeting.LINK, 1, 1, "a", "a:1");
    return new Links(transport, now::get, neighbours, List.of(address, address), greeting);
  }

  /** A stopped process accepts connections and never answers. They used up all files. */
  @Test
  void unansweredConnectionsEnd() {
    Links links = links();

    for (int beat = 0; beat < 1_000; beat++) {
      links.beat();
      now.addAndGet(Neighbours.BEAT.toNanos());
    }

    assertThat(open).hasSizeBetween(1, 20);
  }

  /** Both nodes logged the refusal twice a second. */
  @Test
  void refusedNodeWaitsBeforeItTriesAgain() throws IOException {
    Links links = links();
    links.beat();
    Link link = new Link(links, open.iterator().next(), null);
    links.greeted(link, new Greeting(Greeting.REFUSAL, 1, 2, "b", "other members"), true);
    open.clear();

    for (int beat = 0; beat < 20; beat++) {
      links.beat();
      now.addAndGet(Neighbours.BEAT.toNanos());
    }

    assertThat(open).isEmpty();
  }

  /**
   * Above the high-water mark, a connection becomes writable again while it flushes. Another node
   * carried out a forwarded write twice, and kept its value twice among the siblings.
   */
  @Test
  void batchIsSentOnceIfTheConnectionBecomesWritableMeanwhile() {
    List<Object> written = new ArrayList<>();
    Link[] link = new Link[1];
    Connection connection =
        stub(
            Connection.class,
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "isWritable" -> true;
                  case "write" -> {
                    written.add(arguments[2]);
                    yield null;
                  }
                  case "flush" -> {
                    link[0].onWritable();
                    yield null;
                  }
                  default -> null;
                });
    link[0] = new Link(links(), connection, null);
    link[0].batch().writeBytes(new byte[100_000], 0, 100_000);

    link[0].flush();

    assertThat(written).as("header and batch").containsExactly(8, 100_000);
  }
}
