package io.ashlar.network.peer;

import io.ashlar.network.log.ThrottledLog;
import io.ashlar.network.peer.PeerStatus.Reason;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** A named protocol that shares the connections of {@link Peers} with others. Thread-safe. */
public final class Channel implements AutoCloseable {
  final String name;

  /** Differs from that of every earlier channel of this node; above 0. */
  final int id;

  final Audience audience;
  final PeerHandler handler;

  /** The connected sessions by the names of their peers. Confined to the event loop. */
  final Map<String, Session> sessions = new HashMap<>();

  /** The states of the sessions with members, by their names. */
  final Map<String, State> states = new ConcurrentHashMap<>();

  /** The part of a {@link PeerStatus} that depends on the channel. */
  record State(Reason reason, String text) {}

  private final Consumer<Channel> onClose;
  private final AtomicBoolean closed = new AtomicBoolean();

  Channel(String name, int id, Audience audience, PeerHandler handler, Consumer<Channel> onClose) {
    this.name = name;
    this.id = id;
    this.audience = audience;
    this.handler = handler;
    this.onClose = onClose;
  }

  /** {@return the name, which is the same on all nodes} */
  public String name() {
    return name;
  }

  /** Returns false if the channel was closed before. */
  boolean markClosed() {
    return !closed.getAndSet(true);
  }

  /** Closes this channel because its peers have ended, and notifies the handler once. */
  void end(ThrottledLog log) {
    if (markClosed()) {
      try {
        handler.onClosed();
      } catch (Throwable e) {
        log.warn("the handler of the channel " + name + " has failed: " + e, e);
      }
    }
  }

  boolean isClosed() {
    return closed.get();
  }

  /**
   * Disconnects all peers from this channel and frees its name. Other channels are not disturbed,
   * and the handler gets no further calls. Idempotent.
   */
  @Override
  public void close() {
    if (markClosed()) {
      onClose.accept(this);
    }
  }

  @Override
  public String toString() {
    return "Channel[" + name + "]";
  }
}
