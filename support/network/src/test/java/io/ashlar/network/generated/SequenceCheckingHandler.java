package io.ashlar.network.generated;

import io.ashlar.network.peer.Audience;
import io.ashlar.network.peer.Channel;
import io.ashlar.network.peer.PeerHandler;
import io.ashlar.network.peer.PeerId;
import io.ashlar.network.peer.Peers;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A protocol that numbers the messages of each connection, and checks what a handler is promised:
 * connections and disconnections alternate, and messages arrive intact, in order and without gaps.
 */
public final class SequenceCheckingHandler implements PeerHandler {
  public final List<String> violations = new CopyOnWriteArrayList<>();
  public final Map<String, PeerId> connected = new ConcurrentHashMap<>();
  public final List<Integer> sizes = new CopyOnWriteArrayList<>();
  final List<String> disconnected = new CopyOnWriteArrayList<>();
  public final AtomicInteger disconnections = new AtomicInteger();
  public final Channel channel;

  /** Whether the handler throws after the next message. */
  volatile boolean throwsOnce;

  private final Peers peers;
  private final Map<Lane, Integer> sent = new HashMap<>();
  private final Map<Lane, Integer> received = new HashMap<>();

  private record Lane(String peer, boolean isBulk) {}

  public SequenceCheckingHandler(Peers peers, String name, Audience audience) {
    this.peers = peers;
    this.channel = peers.register(name, audience, this);
  }

  public boolean isConnectedWith(String... names) {
    return connected.keySet().equals(Set.of(names));
  }

  /** Sends messages of some sizes, each of at least four bytes, in one task of the event loop. */
  public void send(String peer, int... lengths) {
    peers
        .executor()
        .execute(() -> {
          for (int length : lengths) {
            enqueue(peer, false, length);
          }
          peers.flush();
        });
  }

  /** Sends a message without a flush. The numbers of bulk messages are negative. */
  void enqueue(String peer, boolean isBulk, int length) {
    int number = (isBulk ? -1 : 1) * sent.merge(new Lane(peer, isBulk), 1, Integer::sum);
    ByteBuffer head = number % 5 == 0 ? ByteBuffer.allocateDirect(4) : ByteBuffer.allocate(4);
    byte[] rest = filler(number, length);
    ByteBuffer[] parts = {head.putInt(0, number), ByteBuffer.wrap(rest)};
    boolean unused =
        isBulk ? peers.sendBulk(peer, channel, parts) : peers.send(peer, channel, parts);
    Arrays.fill(rest, (byte) 0); // A sender may reuse its buffers.
  }

  /** Returns the number of messages that were sent to a peer since it was connected. */
  int countSent(String peer) {
    return count(sent, peer);
  }

  int countReceived(String peer) {
    return count(received, peer);
  }

  private static int count(Map<Lane, Integer> numbers, String peer) {
    return numbers.getOrDefault(new Lane(peer, false), 0)
        + numbers.getOrDefault(new Lane(peer, true), 0);
  }

  private static byte[] filler(int number, int length) {
    byte[] bytes = new byte[length - Integer.BYTES];
    new SplittableRandom(number).nextBytes(bytes);
    return bytes;
  }

  @Override
  public void onConnected(PeerId peer) {
    sent.keySet().removeIf(lane -> lane.peer.equals(peer.name()));
    received.keySet().removeIf(lane -> lane.peer.equals(peer.name()));
    if (connected.put(peer.name(), peer) != null) {
      violations.add(peer + " is connected twice");
    }
  }

  @Override
  public void onMessage(PeerId peer, ByteBuffer message) {
    int length = message.remaining();
    boolean isBulk = message.getInt(message.position()) < 0;
    int expected =
        (isBulk ? -1 : 1) * received.merge(new Lane(peer.name(), isBulk), 1, Integer::sum);
    if (!peer.equals(connected.get(peer.name()))
        || message.getInt() != expected
        || !message.equals(ByteBuffer.wrap(filler(expected, length)))) {
      violations.add("message " + expected + " of " + peer + " is another one");
    }
    sizes.add(length);
    if (throwsOnce) {
      throwsOnce = false;
      throw new IllegalStateException("the handler fails on purpose");
    }
  }

  @Override
  public void onDisconnected(PeerId peer) {
    disconnected.add(peer.name());
    disconnections.incrementAndGet();
    if (!connected.remove(peer.name(), peer)) {
      violations.add(peer + " was not connected");
    }
  }
}
