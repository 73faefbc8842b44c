package io.ashlar.rpc.client;

import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.rpc.call.CallStats;
import io.ashlar.rpc.call.HandOff;
import io.ashlar.rpc.call.MethodFormats;
import io.ashlar.rpc.call.MethodSignature;
import java.lang.reflect.Method;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** A method of a service as its client calls it. Thread-safe. */
final class RemoteMethod {
  private static final @Nullable Object[] NO_ARGUMENTS = {};

  /**
   * Extra capacity, because encoders reserve a few bytes more than they write, which would
   * otherwise double the array.
   */
  private static final int SLACK = 8;

  private final @Nullable Executor callbacks;
  private final @Nullable HandOff handOff;
  private final MethodSignature signature;
  private final boolean idempotent;
  private final int number;
  private final long timeoutNanos;
  private final long idleNanos;
  private final MethodFormats formats;
  private final CallStats stats = new CallStats();

  /** The size of a recent request. Most requests of a method have similar sizes. */
  private int expectedSize = 32;

  RemoteMethod(
      MethodSignature signature,
      int number,
      ClientSettings settings,
      @Nullable Executor callbacks) {
    this.timeoutNanos = settings.timeoutNanos().applyAsLong(signature.method());
    this.callbacks = signature.isAsync() ? callbacks : null;
    this.handOff = this.callbacks == null ? null : new HandOff(this.callbacks);
    this.idleNanos =
        signature.shape() == 0 ? 0 : settings.idleNanos().applyAsLong(signature.method());
    this.signature = signature;
    this.idempotent = signature.isIdempotent();
    this.number = number;
    this.formats = MethodFormats.of(signature, settings.codec());
  }

  String name() {
    return signature.name();
  }

  Method javaMethod() {
    return signature.method();
  }

  boolean isAsync() {
    return signature.isAsync();
  }

  MethodSignature signature() {
    return signature;
  }

  /** Returns the idle timeout of a method with streams, and otherwise 0. */
  long idleNanos() {
    return idleNanos;
  }

  long timeoutNanos() {
    return timeoutNanos;
  }

  MethodFormats formats() {
    return formats;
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

  /** Returns the {@link #callbacks} for the results of a read batch. */
  @Nullable HandOff handOff() {
    return handOff;
  }

  ByteOutput encode(@Nullable Object @Nullable [] arguments) {
    ByteOutput message = new ByteOutput(expectedSize + SLACK);
    formats.parameters().write(arguments == null ? NO_ARGUMENTS : arguments, message);
    expectedSize = message.size();
    return message;
  }
}
