package io.ashlar.rpc.client;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.codec.Codec;
import io.ashlar.network.codec.Format;
import io.ashlar.rpc.call.CallStats;
import io.ashlar.rpc.call.CallStyle;
import io.ashlar.rpc.call.MethodFormats;
import io.ashlar.rpc.call.MethodSignature;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** A method of a service as its client calls it. Thread-safe. */
final class RemoteMethod {
  private static final @Nullable Object[] NO_ARGUMENTS = {};

  private final @Nullable Executor callbacks;
  private final MethodSignature signature;
  private final boolean idempotent;
  private final int number;
  private final MethodFormats formats;
  private final CallStats stats = new CallStats();

  /** The size of a recent request. Most requests of a method have similar sizes. */
  private int expectedSize = 32;

  RemoteMethod(MethodSignature signature, int number, Codec codec, @Nullable Executor callbacks) {
    this.callbacks = callbacks;
    this.signature = signature;
    this.idempotent = signature.isIdempotent();
    this.number = number;
    this.formats = MethodFormats.of(signature, codec);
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

  /** Returns where futures are completed, or null if that is the connection's thread. */
  @Nullable Executor callbacks() {
    return callbacks;
  }

  ByteOutput encode(@Nullable Object @Nullable [] arguments) {
    ByteOutput message = new ByteOutput(expectedSize);
    formats.parameters().write(arguments == null ? NO_ARGUMENTS : arguments, message);
    expectedSize = message.size();
    return message;
  }

  @Nullable Object readResult(ByteInput bytes) {
    Format<Object> result = formats.result();
    return result == null ? null : result.read(bytes);
  }
}
