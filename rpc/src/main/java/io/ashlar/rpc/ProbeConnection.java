package io.ashlar.rpc;

import io.ashlar.loadbalancer.policy.LoadReport;
import io.ashlar.network.Connection;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.rpc.wire.FrameLayout;
import io.ashlar.rpc.wire.Preface;
import io.ashlar.rpc.wire.ProtocolException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** A connection that carries nothing but pings. The server answers them in their order. */
final class ProbeConnection extends FramedConnection<ProbeConnection.Question> {
  private static final int SMALLEST = 1_024;

  private final ArrayDeque<Question> asked = new ArrayDeque<>();
  private volatile boolean lost;

  /** A ping and what to do with its answer. Exactly one method is called, in any thread. */
  abstract static class Question {
    private final long id;

    Question(long id) {
      this.id = id;
    }

    abstract void onResult(boolean healthy, LoadReport load);

    abstract void onFailure();
  }

  ProbeConnection(Connection connection, LongSupplier ticker) {
    super(connection, ticker, Preface.of(SMALLEST, 1), false);
  }

  boolean isLost() {
    return lost;
  }

  void shutDown() {
    runInThread(connection::close);
  }

  @Override
  public void onOpen() {
    sendPreface();
  }

  @Override
  void greet() {}

  @Override
  void onPreface() {}

  @Override
  int lastReceivedStream() {
    return 0;
  }

  @Override
  void transmitQueued() {
    while (peer != null && connection.isWritable()) {
      Question next = poll();
      if (next == null) {
        return;
      }
      transmit(next);
    }
  }

  @Override
  void transmit(Question question) {
    asked.add(question);
    beginFrame().writeLong(question.id);
    endFrame(FrameLayout.PING, 0, 0);
  }

  @Override
  public void onFrame(int type, int flags, int codec, int stream, ByteInput body)
      throws ProtocolException {
    if (type == FrameLayout.GOAWAY) {
      lost = true;
      connection.close(); // a server that shuts down waits for it
      return;
    }
    Question question = type == FrameLayout.PONG ? asked.poll() : null;
    if (question == null) {
      onCommonFrame(type, flags, body);
      return;
    }
    if (body.readLong() != question.id) {
      throw new ProtocolException("the answer to another ping");
    }
    boolean healthy = body.readByte() == 1;
    int inFlight = (int) Math.min(Math.max(body.readVarint(), 0), Integer.MAX_VALUE);
    long latency = Math.max(body.readVarint(), 0);
    question.onResult(healthy, new LoadReport(inFlight, latency));
  }

  @Override
  void onPing(ByteInput body) {}

  @Override
  void onEnd(@Nullable IOException cause) {
    lost = true;
    for (Question each = asked.poll(); each != null; each = asked.poll()) {
      each.onFailure();
    }
    for (Question each = poll(); each != null; each = poll()) {
      each.onFailure();
    }
  }

  @Override
  void onRejected(Question question) {
    question.onFailure();
  }
}
