package io.ashlar.rpc.client;

import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.rpc.call.CallStats;
import io.ashlar.rpc.call.MethodFormats;
import io.ashlar.rpc.call.MethodSignature;
import java.lang.reflect.Method;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** A method of a service as its client calls it. Thread-safe. */
final class RemoteMethod {
  private static final @Nullable Object[] NO_ARGUMENTS = {};

  private final @Nullable Executor callbacks;
  private final MethodSignature signature;
  private final boolean idempotent;
  private final int number;
  private final long timeoutNanos;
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

  ByteOutput encode(@Nullable Object @Nullable [] arguments) {
    ByteOutput message = new ByteOutput(expectedSize);
    formats.parameters().write(arguments == null ? NO_ARGUMENTS : arguments, message);
    expectedSize = message.size();
    return message;
  }
}
