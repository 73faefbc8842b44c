package io.ashlar.rpc.client;

import io.ashlar.loadbalancer.policy.LoadReport;
import io.ashlar.network.Connection;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.rpc.wire.FrameLayout;
import io.ashlar.rpc.wire.FramedConnection;
import io.ashlar.rpc.wire.Preface;
import io.ashlar.rpc.wire.ProtocolException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** A connection that carries nothing but pings. The server responds to them in their order. */
public final class ProbeConnection extends FramedConnection<ProbeConnection.Question> {
  private static final int SMALLEST = 1_024;

  private final ArrayDeque<Question> asked = new ArrayDeque<>();
  private volatile boolean lost;

  /** A ping and what to do with its response. Exactly one method is called, in any thread. */
  public abstract static class Question {
    private final long id;

    protected Question(long id) {
      this.id = id;
    }

    public abstract void onResult(boolean healthy, LoadReport load);

    public abstract void onFailure();
  }

  public ProbeConnection(Connection connection, LongSupplier ticker) {
    super(connection, ticker, Preface.of(SMALLEST, 1), false);
  }

  public boolean isLost() {
    return lost;
  }

  public void shutDown() {
    runInThread(connection::close);
  }

  @Override
  public void onOpen() {
    sendPreface();
  }

  @Override
  protected void replyToPreface() {}

  @Override
  protected void onPreface() {}

  @Override
  protected int lastReceivedStream() {
    return 0;
  }

  @Override
  protected void transmitQueued() {
    while (peer != null && connection.isWritable()) {
      Question next = poll();
      if (next == null) {
        return;
      }
      transmit(next);
    }
  }

  @Override
  protected void transmit(Question question) {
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
      throw new ProtocolException("the response to another ping");
    }
    boolean healthy = body.readByte() == 1;
    int inFlight = (int) Math.min(Math.max(body.readVarint(), 0), Integer.MAX_VALUE);
    long latency = Math.max(body.readVarint(), 0);
    question.onResult(healthy, new LoadReport(inFlight, latency));
  }

  @Override
  protected void onPing(ByteInput body) {}

  @Override
  protected void onEnd(@Nullable IOException cause) {
    lost = true;
    for (Question each = asked.poll(); each != null; each = asked.poll()) {
      each.onFailure();
    }
    for (Question each = poll(); each != null; each = poll()) {
      each.onFailure();
    }
  }

  @Override
  protected void onRejected(Question question) {
    question.onFailure();
  }
}
