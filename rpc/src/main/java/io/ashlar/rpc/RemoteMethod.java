package io.ashlar.rpc;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.codec.Codec;
import io.ashlar.network.codec.Format;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A method of a service as its client calls it. Thread-safe. */
final class RemoteMethod {
  private static final @Nullable Object[] NO_ARGUMENTS = {};

  private final RpcClient client;
  private final MethodSignature signature;
  private final boolean idempotent;
  private final int number;
  private final MethodFormats formats;
  private final CallStats stats = new CallStats();

  /** The size of a recent request. Most requests of a method have similar sizes. */
  private int expectedSize = 32;

  RemoteMethod(RpcClient client, MethodSignature signature, int number, Codec codec) {
    this.client = client;
    this.signature = signature;
    this.idempotent = signature.isIdempotent();
    this.number = number;
    this.formats = MethodFormats.of(signature, codec);
  }

  RpcClient client() {
    return client;
  }

  String name() {
    return signature.name();
  }

  CallStyle style() {
    return signature.style();
  }

  boolean isIdempotent() {
    return idempotent;
  }

  /** Returns the number that stands for the name on each connection. */
  int number() {
    return number;
  }

  int codecId() {
    return formats.codec();
  }

  CallStats stats() {
    return stats;
  }

  /** Makes a call. If it is asynchronous, every failure is one of its future. */
  @SuppressWarnings("FutureReturnValueIgnored") // the proxy returns it to the caller
  @Nullable Object invoke(@Nullable Object @Nullable [] arguments) {
    if (style() != CallStyle.ASYNC) {
      return begin(arguments);
    }
    try {
      return begin(arguments);
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private @Nullable Object begin(@Nullable Object @Nullable [] arguments) {
    InterceptedCall intercepted = client.intercept(name());
    if (intercepted == null) {
      return begin(arguments, Metadata.empty(), null);
    }
    try {
      return begin(arguments, intercepted.metadata(), intercepted);
    } catch (Throwable e) {
      intercepted.end(e);
      throw e;
    }
  }

  @SuppressWarnings("FutureReturnValueIgnored") // as above
  private @Nullable Object begin(
      @Nullable Object @Nullable [] arguments,
      Metadata ownMetadata,
      @Nullable InterceptedCall intercepted) {
    ServedCall parent = ServedCall.current();
    Metadata metadata = parent == null ? ownMetadata : ownMetadata.within(parent.metadata());
    ByteOutput message = new ByteOutput(expectedSize);
    formats.parameters().write(arguments == null ? NO_ARGUMENTS : arguments, message);
    expectedSize = message.size();
    long start = client.now();
    long deadline = start + client.timeLeftNanos();
    if (style() == CallStyle.ASYNC) {
      CompletableFuture<@Nullable Object> future =
          client.start(new FutureCall(this, message, metadata, start, deadline));
      if (intercepted != null) {
        intercepted.observe(future);
      }
      return future;
    }
    @Nullable Object value = null;
    if (style() == CallStyle.BLOCKING) {
      value = client.await(new BlockingCall(this, message, metadata, start, deadline));
    } else {
      client.send(new OneWayCall(this, message, metadata, start, deadline));
    }
    if (intercepted != null) {
      intercepted.end(null);
    }
    return value;
  }

  /** Decodes the result of a call; an RpcException says that it is malformed. */
  @Nullable Object readResult(ClientCall call, ByteInput bytes) {
    Format<Object> result = formats.result();
    if (result == null) {
      return null;
    }
    try {
      return result.read(bytes);
    } catch (Throwable e) { // also an error thrown by the code of a type
      String reason = "the result cannot be decoded: " + e.getMessage();
      throw new RpcException(
          new Failure(StatusCode.INTERNAL, reason, true, null, null, e), call, false);
    }
  }

  /** Ends the future of an asynchronous call that has failed, or repeats the call. */
  void conclude(FutureCall call, RpcException failure, CompletableFuture<@Nullable Object> future) {
    if (call.tried() == null) {
      client.attempts().repeat(call, failure, future);
    } else {
      future.completeExceptionally(failure);
    }
  }
}
