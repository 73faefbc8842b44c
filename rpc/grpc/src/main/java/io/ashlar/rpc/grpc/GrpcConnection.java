package io.ashlar.rpc.grpc;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.codec.Decoder;
import io.ashlar.rpc.StatusCode;
import io.ashlar.rpc.call.Failure;
import io.ashlar.rpc.call.MethodSignature;
import io.ashlar.rpc.server.Admission;
import io.ashlar.rpc.server.MemoryBudget;
import io.ashlar.rpc.server.Origin;
import io.ashlar.rpc.server.ServedCall;
import io.ashlar.rpc.server.ServedStream;
import io.ashlar.rpc.server.ServerEngine;
import io.ashlar.rpc.stream.Duplex;
import io.ashlar.rpc.stream.ReceiveWindows;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.netty.shaded.io.netty.util.concurrent.EventExecutor;
import java.net.InetSocketAddress;
import java.security.Principal;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** One HTTP/2 connection as an origin of calls. Its fields are confined to its event loop. */
final class GrpcConnection implements Origin {
  static final Attributes.Key<GrpcConnection> KEY = Attributes.Key.create("ashlar-connection");

  /**
   * Stands for "no limit": gRPC calls may lack a deadline, and their streams have no idle timeout.
   */
  private static final long UNLIMITED_NANOS = TimeUnit.DAYS.toNanos(3_650);

  /** A stream number is unused here, because HTTP/2 identifies the streams itself. */
  private static final int NO_STREAM_NUMBER = 0;

  private final ServerEngine engine;
  private final EventExecutor loop;
  private final Attributes transport;
  private final Admission admission;
  private final ReceiveWindows windows = new ReceiveWindows();
  private final Map<ServedCall, GrpcCall> calls = new HashMap<>();

  GrpcConnection(ServerEngine engine, EventExecutor loop, Attributes transport) {
    this.engine = engine;
    this.loop = loop;
    this.transport = transport;
    this.admission = new Admission(this, engine.handlers());
  }

  static GrpcConnection of(ServerCall<?, ?> call) {
    return Objects.requireNonNull(call.getAttributes().get(KEY));
  }

  /** Passes a call to admission control as soon as its headers have arrived. */
  ServerCall.Listener<ByteInput> start(
      ServerCall<ByteInput, ByteInput> grpc,
      Metadata headers,
      ServedCall.Target target,
      Decoder<Object> itemDecoder) {
    io.ashlar.rpc.Metadata metadata;
    try {
      metadata = GrpcHeaders.metadataOf(headers);
    } catch (IllegalArgumentException e) {
      return reject(
          grpc, Failure.rejected(StatusCode.INVALID_ARGUMENT, String.valueOf(e.getMessage())));
    }
    int metadataBytes = GrpcHeaders.sizeOf(metadata);
    Failure rejection = admission.check(target.method(), metadataBytes);
    if (rejection != null) {
      return reject(grpc, rejection);
    }
    long now = engine.settings().ticker().getAsLong();
    Deadline deadline = Context.current().getDeadline();
    long deadlineNanos =
        now + (deadline == null ? UNLIMITED_NANOS : deadline.timeRemaining(TimeUnit.NANOSECONDS));
    MethodSignature signature = target.method().signature();
    boolean isUnary = signature.shape() == 0;
    ServedCall served =
        isUnary
            ? new ServedCall(
                this, engine.handlers(), target, NO_STREAM_NUMBER, metadata, now, deadlineNanos)
            : new ServedStream(
                this,
                engine.handlers(),
                target,
                NO_STREAM_NUMBER,
                itemDecoder,
                metadata,
                now,
                deadlineNanos);
    GrpcCall call =
        new GrpcCall(grpc, served, signature, admission, loop, () -> calls.remove(served));
    calls.put(served, call);
    if (served instanceof ServedStream stream) {
      stream.open(
          new Duplex.Route(call, NO_STREAM_NUMBER, windows), ReceiveWindows.MIN, UNLIMITED_NANOS);
    }
    call.open(metadataBytes);
    return call;
  }

  private static ServerCall.Listener<ByteInput> reject(ServerCall<?, ?> grpc, Failure reason) {
    grpc.close(GrpcHeaders.statusOf(reason), new Metadata());
    return new ServerCall.Listener<>() {};
  }

  @Override
  public void enqueue(ServedCall call) {
    try {
      loop.execute(() -> callOf(call).respond());
    } catch (RejectedExecutionException portIsClosed) {
      call.memory().close();
    }
  }

  @Override
  public void abort(ServedCall call, Failure reason) {
    callOf(call).abort(reason);
  }

  private GrpcCall callOf(ServedCall call) {
    return Objects.requireNonNull(calls.get(call));
  }

  @Override
  public MemoryBudget.Reservation newReservation() {
    return admission.newReservation();
  }

  @Override
  public ScheduledExecutorService executor() {
    return loop;
  }

  @Override
  public boolean isIoThread() {
    return loop.inEventLoop();
  }

  @Override
  public InetSocketAddress remoteAddress() {
    return (InetSocketAddress)
        Objects.requireNonNull(transport.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
  }

  @Override
  public @Nullable Principal peerPrincipal() {
    SSLSession session = transport.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    try {
      return session == null ? null : session.getPeerPrincipal();
    } catch (SSLPeerUnverifiedException anonymous) {
      return null;
    }
  }
}
