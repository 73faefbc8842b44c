package io.ashlar.kv;

import io.ashlar.network.Connection;
import io.ashlar.network.Transport;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections with all other nodes, one each. Belongs to the node's thread.
 *
 * <p>Of two nodes, the one whose name comes first opens the connection. So there is never a second
 * one to choose from. The other node can only knock: it opens a connection, tells its address, and
 * is called back. That is how a node that has moved to another address is found again.
 */
final class Links implements Messages {
  private static final Logger LOG = LoggerFactory.getLogger(Links.class);

  /** A connection on which nothing was heard for so long has ended without notice. */
  private static final long SILENCE_NANOS = Duration.ofSeconds(5).toNanos();

  private static final long REDIAL_NANOS = Duration.ofMillis(500).toNanos();

  /** A refusal is the mistake of an operator, and both sides log each one. */
  private static final long REFUSED_NANOS = Duration.ofSeconds(10).toNanos();

  private final Transport transport;
  private final LongSupplier ticker;
  private final Neighbours neighbours;
  private final InetSocketAddress[] addresses;
  private final Greeting greeting;
  private final @Nullable Link[] links;
  private final long[] lives;

  /** The life of each node before the present one. */
  private final long[] earlierLives;

  private final long[] nextDial;

  /** Connections without a greeting from the other side, opened by either of them. */
  private final Set<Link> strangers = new LinkedHashSet<>();

  private @Nullable Node local;
  private Runnable endOfTurn = () -> {};
  private boolean closed;

  Links(
      Transport transport,
      LongSupplier ticker,
      Neighbours neighbours,
      List<InetSocketAddress> addresses,
      Greeting greeting) {
    this.transport = transport;
    this.ticker = ticker;
    this.neighbours = neighbours;
    this.addresses = addresses.toArray(InetSocketAddress[]::new);
    this.greeting = greeting;
    this.links = new Link[neighbours.size()];
    this.lives = new long[neighbours.size()];
    this.earlierLives = new long[neighbours.size()];
    this.nextDial = new long[neighbours.size()];
    Arrays.fill(nextDial, ticker.getAsLong());
  }

  /** Sets the receiver of messages, and what is to be done after each turn. */
  void begin(Node node, Runnable endOfTurn) {
    this.local = node;
    this.endOfTurn = endOfTurn;
  }

  private Node local() {
    if (local == null) {
      throw new IllegalStateException("messages before the node has begun");
    }
    return local;
  }

  long now() {
    return ticker.getAsLong();
  }

  // Connections

  /** Creates the handler of an accepted connection. */
  Link accept(Connection connection) {
    return link(connection, null);
  }

  private Link link(Connection connection, byte @Nullable [] firstBytes) {
    Link link = new Link(this, connection, firstBytes);
    strangers.add(link);
    return link;
  }

  /** Opens missing connections and ends silent ones. */
  void beat() {
    long now = now();
    for (Link link : List.copyOf(strangers)) {
      if (now - link.heardNanos > SILENCE_NANOS) {
        link.connection.reset(); // A stopped process accepts connections and never answers.
      }
    }
    for (int node = 0; node < links.length; node++) {
      Link link = links[node];
      if (link != null && now - link.heardNanos > SILENCE_NANOS) {
        LOG.warn("{} resets the silent connection with {}", greeting.name(), name(node));
        link.connection.reset();
      } else if (link == null && node != neighbours.self && nextDial[node] - now <= 0) {
        dial(node);
      }
    }
  }

  private void dial(int node) {
    nextDial[node] = now() + REDIAL_NANOS;
    int purpose = neighbours.self < node ? Greeting.LINK : Greeting.KNOCK;
    byte[] bytes = greeting(purpose, greeting.text());
    transport.connect(addresses[node], connection -> link(connection, bytes));
  }

  private byte[] greeting(int purpose, String text) {
    return new Greeting(purpose, greeting.cluster(), greeting.life(), greeting.name(), text)
        .encode();
  }

  private String name(int node) {
    return neighbours.names.get(node);
  }

  /** Accepts or refuses another node by its greeting. */
  void greeted(Link link, Greeting other, boolean dialled) throws IOException {
    int node = neighbours.names.indexOf(other.name());
    if (other.purpose() == Greeting.REFUSAL) {
      LOG.warn("{} was refused by {}: {}", greeting.name(), other.name(), other.text());
      link.connection.close();
      if (node >= 0) {
        nextDial[node] = now() + REFUSED_NANOS;
      }
      return;
    }
    if (other.cluster() != greeting.cluster()) {
      throw new IOException(
          "it is " + other.name() + " of another cluster, or its list of members differs");
    } else if (node < 0 || node == neighbours.self) {
      throw new IOException("its name is " + other.name());
    } else if (links[node] != null && other.life() == earlierLives[node]) {
      throw new IOException(
          "another process has started as " + other.name() + " since: stop one of them");
    } else if (other.purpose() == Greeting.KNOCK) {
      knocked(link, node, other);
      return;
    }
    if (!dialled) {
      link.greet(greeting(Greeting.LINK, greeting.text()));
    }
    Link earlier = links[node];
    if (earlier != null) {
      earlier.node = -1;
      earlier.connection.reset();
      local().disconnected(node);
    }
    link.node = node;
    links[node] = link;
    strangers.remove(link);
    boolean restarted = lives[node] != other.life();
    if (restarted) {
      earlierLives[node] = lives[node];
      lives[node] = other.life();
    }
    LOG.info("{} is connected with {}", greeting.name(), other.name());
    local().connected(node, restarted);
  }

  /** Calls a node back that must not open the connection itself. */
  private void knocked(Link link, int node, Greeting other) {
    link.connection.close();
    int colon = other.text().lastIndexOf(':');
    InetSocketAddress address =
        InetSocketAddress.createUnresolved(
            other.text().substring(0, colon), Integer.parseInt(other.text().substring(colon + 1)));
    boolean moved =
        address.getPort() != addresses[node].getPort()
            || !address.getHostString().equals(addresses[node].getHostString());
    if (moved) {
      LOG.info("{} has moved to {}", other.name(), other.text());
      addresses[node] = address;
    }
    Link present = links[node];
    if (present != null && lives[node] != other.life()) {
      present.connection.reset();
    }
    if (present == null && neighbours.self < node && !closed) {
      dial(node);
    }
  }

  /** Ends a connection that cannot be used, and tells both sides why. */
  void refuse(Link link, @Nullable String reason) {
    LOG.warn("{} refuses {}: {}", greeting.name(), link.connection.remoteAddress(), reason);
    if (link.node < 0) {
      link.greet(greeting(Greeting.REFUSAL, String.valueOf(reason)));
      link.connection.close();
    } else {
      link.connection.reset();
    }
  }

  void closed(Link link, @Nullable IOException cause) {
    strangers.remove(link);
    if (link.node >= 0 && links[link.node] == link) {
      int node = link.node;
      links[node] = null;
      nextDial[node] = now();
      if (!closed) {
        LOG.info("{} has lost the connection with {}: {}", greeting.name(), name(node), cause);
        local().disconnected(node);
        endTurn();
      }
    }
  }

  /** Closes all connections after what was sent. */
  void close() {
    closed = true;
    for (Link link : links) {
      if (link != null) {
        link.flush();
        link.connection.close();
      }
    }
    List.copyOf(strangers).forEach(link -> link.connection.close());
  }

  // Messages

  void received(int node, ByteInput batch) {
    Replica replica = local().replica;
    MessageFormat.peekKeys(batch, replica::expect);
    replica.prefetch();
    MessageFormat.read(batch, node, local());
  }

  void endTurn() {
    endOfTurn.run();
  }

  /** Sends all batches. */
  void flush() {
    for (Link link : links) {
      if (link != null) {
        link.flush();
      }
    }
  }

  /** Returns where to write a message to another node, or null if it is not connected. */
  private @Nullable ByteOutput to(int node, int type) {
    Link link = links[node];
    if (link == null) {
      return null;
    }
    ByteOutput batch = link.batch();
    batch.writeByte(type);
    return batch;
  }

  private @Nullable ByteOutput to(int node, int type, long number) {
    ByteOutput out = to(node, type);
    if (out != null) {
      out.writeVarint(number);
    }
    return out;
  }

  @Override
  public void store(int node, long call, byte[] key, byte[] cell) {
    if (node == neighbours.self) {
      local().store(node, call, key, cell);
      return;
    }
    ByteOutput out = to(node, MessageFormat.STORE, call);
    if (out != null) {
      out.writeArray(key);
      out.writeArray(cell);
    }
  }

  @Override
  public void stored(int node, long call, long newer) {
    if (node == neighbours.self) {
      local().stored(node, call, newer);
      return;
    }
    ByteOutput out = to(node, MessageFormat.STORED, call);
    if (out != null) {
      out.writeVarint(newer);
    }
  }

  @Override
  public void fetch(int node, long call, byte[] key, long digest) {
    if (node == neighbours.self) {
      local().fetch(node, call, key, digest);
      return;
    }
    ByteOutput out = to(node, MessageFormat.FETCH, call);
    if (out != null) {
      out.writeArray(key);
      out.writeLong(digest);
    }
  }

  @Override
  public void fetched(int node, long call, boolean same, byte @Nullable [] cell) {
    if (node == neighbours.self) {
      local().fetched(node, call, same, cell);
      return;
    }
    Link link = links[node];
    if (cell != null && link != null && link.isCongested()) {
      refused(node, call, Refusal.OVERLOADED); // The other node asks again.
      return;
    }
    ByteOutput out = to(node, MessageFormat.FETCHED, call);
    if (out != null) {
      out.writeByte(same ? 1 : 0);
      out.writeArray(cell);
    }
  }

  @Override
  public void refused(int node, long call, Refusal reason) {
    if (node == neighbours.self) {
      local().refused(node, call, reason);
      return;
    }
    ByteOutput out = to(node, MessageFormat.REFUSED, call);
    if (out != null) {
      out.writeByte(reason.code);
    }
  }

  @Override
  public void write(int node, long call, WriteRequest request) {
    ByteOutput out = to(node, MessageFormat.WRITE, call);
    if (out != null) {
      MessageFormat.writeRequest(out, request);
    }
  }

  @Override
  public void written(int node, long call, @Nullable KvException failure) {
    ByteOutput out = to(node, MessageFormat.WRITTEN, call);
    if (out != null) {
      MessageFormat.writeFailure(out, failure);
    }
  }

  @Override
  public void compare(int node, long[] sums) {
    ByteOutput out = to(node, MessageFormat.COMPARE);
    if (out != null) {
      MessageFormat.writeSums(out, sums);
    }
  }

  @Override
  public void differ(int node, int[] partitions) {
    ByteOutput out = to(node, MessageFormat.DIFFER);
    if (out != null) {
      MessageFormat.writeNumbers(out, partitions);
    }
  }

  @Override
  public void scan(int node, int partition, byte[] after) {
    ByteOutput out = to(node, MessageFormat.SCAN, partition);
    if (out != null) {
      out.writeArray(after);
    }
  }

  @Override
  public void page(int node, int partition, Page page) {
    ByteOutput out = to(node, MessageFormat.PAGE, partition);
    if (out != null) {
      MessageFormat.writePage(out, page);
    }
  }

  @Override
  public void define(int node, BucketSpec spec) {
    ByteOutput out = to(node, MessageFormat.DEFINE);
    if (out != null) {
      MessageFormat.writeSpec(out, spec);
    }
  }

  @Override
  public void beat(int node, long millis, boolean readable) {
    ByteOutput out = to(node, MessageFormat.BEAT, millis);
    if (out != null) {
      out.writeByte(readable ? 1 : 0);
    }
  }
}
