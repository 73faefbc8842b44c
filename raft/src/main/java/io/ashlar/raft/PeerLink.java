package io.ashlar.raft;

import io.ashlar.network.Connection;
import io.ashlar.network.ConnectionHandler;
import io.ashlar.network.Transport;
import io.ashlar.raft.core.Message;
import io.ashlar.raft.wire.EngineMessage;
import io.ashlar.raft.wire.FrameFormat;
import io.ashlar.raft.wire.FrameKind;
import io.ashlar.raft.wire.FrameWriter;
import io.ashlar.raft.wire.Hello;
import io.ashlar.raft.wire.MalformedFrameException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection on which this member sends to another one. It is opened again whenever it is lost.
 *
 * <p>Messages are dropped while there is no connection: the algorithm repeats what matters. The
 * other member uses a connection of its own for its messages, so that two members that connect at
 * the same time need not agree on which connection to keep.
 *
 * <p>Belongs to the event loop.
 */
final class PeerLink {
  private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);
  private static final long FIRST_PAUSE_MILLIS = 20;
  private static final long LONGEST_PAUSE_MILLIS = 1_000;

  /** After so many checks without an answer the connection is given up. */
  private static final int MAX_UNANSWERED = 4;

  private final Owner owner;
  private final Member self;
  private final Member peer;
  private final Transport transport;
  private final RandomGenerator random;
  private final FrameWriter writer;
  private @Nullable Attempt attempt;
  private boolean welcomed;
  private boolean unflushed;
  private boolean closed;
  private int unanswered;
  private long pauseMillis = FIRST_PAUSE_MILLIS;
  private String state = "not reached yet";

  /** The engine. */
  interface Owner {
    /** Returns the introduction of this member. */
    Hello hello(Member to);

    /** The other member has accepted this one. */
    void welcomed(Member by);

    /** The connection was lost, after the other member had accepted this one. */
    void lost(Member peer);
  }

  PeerLink(
      Owner owner,
      Member self,
      Member peer,
      Transport transport,
      RandomGenerator random,
      FrameWriter writer) {
    this.owner = owner;
    this.self = self;
    this.peer = peer;
    this.transport = transport;
    this.random = random;
    this.writer = writer;
  }

  /** Opens the connection unless it is open or being opened. */
  void connect() {
    if (attempt == null && !closed) {
      unanswered = 0;
      transport.connect(
          peer.address(),
          connection -> {
            Attempt next = new Attempt(connection);
            attempt = next;
            return next;
          });
    }
  }

  /** Returns whether the other member takes messages. */
  boolean isReady() {
    return welcomed;
  }

  /** Returns the state of the connection as the rest of a sentence about the other member. */
  String state() {
    return state;
  }

  Member peer() {
    return peer;
  }

  /** Sends a message with the next {@link #flush}. */
  void send(Message message) {
    if (welcomed) {
      write(writer.message(message));
    }
  }

  /** Sends a message with the next {@link #flush}. */
  void send(EngineMessage message) {
    if (welcomed) {
      write(writer.message(message));
    }
  }

  private void write(FrameWriter frame) {
    if (attempt != null) {
      frame.writeTo(attempt.connection::write);
      unflushed = true;
    }
  }

  void flush() {
    if (unflushed && attempt != null) {
      unflushed = false;
      attempt.connection.flush();
    }
  }

  /**
   * Finds out whether the connection still works. Called at regular intervals. Without this, a
   * connection that the network has cut silently would be used for minutes, because TCP waits
   * longer and longer before it tries again.
   */
  void check() {
    Attempt current = attempt;
    if (current == null) {
      return;
    }
    if (++unanswered > MAX_UNANSWERED) {
      current.end("does not answer", true);
    } else if (welcomed) {
      write(writer.empty(FrameKind.PING));
    }
  }

  void close() {
    closed = true;
    welcomed = false;
    if (attempt != null) {
      attempt.connection.close();
    }
  }

  private void connectLater() {
    long pause = pauseMillis / 2 + random.nextLong(pauseMillis / 2 + 1);
    pauseMillis = Math.min(2 * pauseMillis, LONGEST_PAUSE_MILLIS);
    Object unused = transport.executor().schedule(this::connect, pause, TimeUnit.MILLISECONDS);
  }

  /** Logs a new state once, however often it is confirmed. */
  private void setState(String next, boolean isBad) {
    if (!next.equals(state)) {
      state = next;
      if (isBad) {
        LOG.warn("{}: {} {}", self.name(), peer, next);
      } else {
        LOG.info("{}: {} {}", self.name(), peer, next);
      }
    }
  }

  /** One connection. */
  private final class Attempt implements ConnectionHandler {
    private final Connection connection;

    Attempt(Connection connection) {
      this.connection = connection;
    }

    @Override
    public void onOpen() {
      writer.hello(owner.hello(peer)).writeTo(connection::write);
      connection.flush();
    }

    @Override
    public void onRead(ByteBuffer bytes) {
      try {
        FrameFormat.read(bytes, FrameFormat.MAX_UNKNOWN, this::onFrame);
      } catch (MalformedFrameException e) {
        end("has sent something else than a member: " + e.getMessage(), true);
      }
    }

    private boolean onFrame(byte kind, ByteBuffer body) {
      if (attempt != this) {
        return false;
      }
      unanswered = 0;
      if (kind == FrameKind.WELCOME) {
        welcomed = true;
        pauseMillis = FIRST_PAUSE_MILLIS;
        setState("is connected", false);
        owner.welcomed(peer);
      } else if (kind == FrameKind.REFUSED) {
        pauseMillis = LONGEST_PAUSE_MILLIS;
        end("refuses this member: " + FrameFormat.text(body), false);
      } else if (kind != FrameKind.PONG) {
        // For example the introduction of this member itself: TCP can connect a free local port to
        // itself, which would also keep the other member from using its port.
        end("is not what answers at this address", true);
      }
      return attempt == this;
    }

    @Override
    public void onClosed(@Nullable IOException cause) {
      end(cause == null ? "has closed the connection" : "cannot be reached: " + text(cause), false);
    }

    private String text(IOException cause) {
      String message = cause.getMessage();
      return message == null ? cause.getClass().getSimpleName() : message;
    }

    private void end(String reason, boolean reset) {
      if (attempt != this) {
        return;
      }
      boolean wasReady = welcomed;
      attempt = null;
      welcomed = false;
      unflushed = false;
      if (reset) {
        connection.reset();
      } else {
        connection.close();
      }
      if (!closed) {
        setState(reason, true);
        connectLater();
        if (wasReady) {
          owner.lost(peer);
        }
      }
    }
  }
}
