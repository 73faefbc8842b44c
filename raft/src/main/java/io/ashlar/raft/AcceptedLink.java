package io.ashlar.raft;

import io.ashlar.network.Connection;
import io.ashlar.network.ConnectionHandler;
import io.ashlar.raft.core.Message;
import io.ashlar.raft.wire.EngineMessage;
import io.ashlar.raft.wire.FrameFormat;
import io.ashlar.raft.wire.FrameKind;
import io.ashlar.raft.wire.FrameWriter;
import io.ashlar.raft.wire.Hello;
import io.ashlar.raft.wire.MalformedFrameException;
import io.ashlar.raft.wire.MessageFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection that another member has opened to send its messages. Belongs to the event loop.
 *
 * <p>Until the other side has introduced itself and was accepted, it can send a few kilobytes
 * within a few seconds, and nothing of it reaches the algorithm.
 */
final class AcceptedLink implements ConnectionHandler {
  private static final Logger LOG = LoggerFactory.getLogger(AcceptedLink.class);
  private static final long MAX_SILENCE_SECONDS = 5;

  private final Owner owner;
  private final int self;
  private final Connection connection;
  private final FrameWriter writer;
  private @Nullable Member peer;
  private boolean introduced;

  /** The engine. */
  interface Owner {
    /** Decides about a member that has introduced itself: {@link #welcome} or {@link #refuse}. */
    void introduced(Hello hello, AcceptedLink link);

    /** A message has arrived. */
    void received(Message message);

    /** A message has arrived that is not one of the algorithm. */
    void received(Member from, EngineMessage message);

    /** All messages that had arrived were handed over. */
    void receivedAll();

    /** The connection has ended. */
    void ended(AcceptedLink link);
  }

  AcceptedLink(Owner owner, int self, Connection connection, FrameWriter writer) {
    this.owner = owner;
    this.self = self;
    this.connection = connection;
    this.writer = writer;
  }

  @Override
  public void onOpen() {
    Object unused =
        connection.executor().schedule(this::endSilence, MAX_SILENCE_SECONDS, TimeUnit.SECONDS);
  }

  private void endSilence() {
    if (!introduced && connection.isOpen()) {
      LOG.warn("{} has not introduced itself and is disconnected", connection.remoteAddress());
      connection.reset();
    }
  }

  /** Accepts the other member. */
  void welcome(Member member) {
    peer = member;
    send(writer.empty(FrameKind.WELCOME));
  }

  /** Refuses the other side and closes the connection. */
  void refuse(String reason) {
    send(writer.refused(reason));
    connection.close();
  }

  void reset() {
    connection.reset();
  }

  /** Returns the accepted member, or null. */
  @Nullable Member peer() {
    return peer;
  }

  Connection connection() {
    return connection;
  }

  private void send(FrameWriter frame) {
    frame.writeTo(connection::write);
    connection.flush();
  }

  @Override
  public void onRead(ByteBuffer bytes) {
    try {
      int maxBody = peer == null ? FrameFormat.MAX_UNKNOWN : FrameFormat.MAX_BODY;
      FrameFormat.read(bytes, maxBody, this::onFrame);
    } catch (MalformedFrameException e) {
      LOG.warn("{} is disconnected: {}", connection.remoteAddress(), e.getMessage());
      connection.reset();
    }
  }

  private boolean onFrame(byte kind, ByteBuffer body) {
    Member from = peer;
    if (from != null) {
      if (kind == FrameKind.PING) {
        send(writer.empty(FrameKind.PONG));
      } else if (kind < FrameKind.FIRST_MESSAGE) {
        owner.received(from, EngineMessage.decode(kind, body));
      } else {
        owner.received(MessageFormat.decode(kind, body, from.id(), self));
      }
    } else if (kind == FrameKind.HELLO && !introduced) {
      introduced = true;
      owner.introduced(Hello.decode(body), this);
    } else {
      throw new MalformedFrameException("a frame of kind " + kind + " came before the welcome");
    }
    return connection.isOpen();
  }

  @Override
  public void onReadComplete() {
    if (peer != null) {
      owner.receivedAll();
    }
  }

  @Override
  public void onClosed(@Nullable IOException cause) {
    owner.ended(this);
  }
}
