package io.ashlar.network.peer;

import java.nio.ByteBuffer;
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
class SequenceCheckingHandler implements PeerHandler {
  final List<String> violations = new CopyOnWriteArrayList<>();
  final Map<String, PeerId> connected = new ConcurrentHashMap<>();
  final List<Integer> sizes = new CopyOnWriteArrayList<>();
  final AtomicInteger disconnections = new AtomicInteger();
  final Channel channel;

  private final Peers peers;
  private final Map<String, Integer> sent = new HashMap<>();
  private final Map<String, Integer> received = new HashMap<>();

  SequenceCheckingHandler(Peers peers, String name, Audience audience) {
    this.peers = peers;
    this.channel = peers.register(name, audience, this);
  }

  boolean isConnectedWith(String... names) {
    return connected.keySet().equals(Set.of(names));
  }

  /** Sends messages of some sizes, each of at least four bytes, in one task of the event loop. */
  void send(String peer, int... lengths) {
    peers
        .executor()
        .execute(() -> {
          for (int length : lengths) {
            int number = sent.merge(peer, 1, Integer::sum);
            ByteBuffer head = ByteBuffer.allocate(Integer.BYTES).putInt(0, number);
            peers.send(peer, channel, head, ByteBuffer.wrap(filler(number, length)));
          }
          peers.flush();
        });
  }

  private static byte[] filler(int number, int length) {
    byte[] bytes = new byte[length - Integer.BYTES];
    new SplittableRandom(number).nextBytes(bytes);
    return bytes;
  }

  @Override
  public void onConnected(PeerId peer) {
    sent.remove(peer.name());
    received.remove(peer.name());
    if (connected.put(peer.name(), peer) != null) {
      violations.add(peer + " is connected twice");
    }
  }

  @Override
  public void onMessage(PeerId peer, ByteBuffer message) {
    int length = message.remaining();
    int expected = received.merge(peer.name(), 1, Integer::sum);
    if (!peer.equals(connected.get(peer.name()))
        || message.getInt() != expected
        || !message.equals(ByteBuffer.wrap(filler(expected, length)))) {
      violations.add("message " + expected + " of " + peer + " is another one");
    }
    sizes.add(length);
  }

  @Override
  public void onDisconnected(PeerId peer) {
    disconnections.incrementAndGet();
    if (!connected.remove(peer.name(), peer)) {
      violations.add(peer + " was not connected");
    }
  }
}
