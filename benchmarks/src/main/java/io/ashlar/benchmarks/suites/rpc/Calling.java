package io.ashlar.benchmarks.suites.rpc;

import io.ashlar.benchmarks.harness.fork.Adapters;
import io.ashlar.benchmarks.harness.loop.ClosedLoop;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A client and a server of one system in this JVM, with one connection over loopback.
 *
 * <p>The service returns the {@value #SIZE} bytes that it gets.
 */
public interface Calling extends AutoCloseable {
  /** The size of the payload. */
  int SIZE = 32;

  /** Starts the client and the server of an adapter's class. */
  static Calling named(String adapter) {
    return Adapters.create(adapter, Calling.class);
  }

  /** Returns the payload of all calls. */
  static byte[] payload() {
    byte[] bytes = new byte[SIZE];
    for (int i = 0; i < SIZE; i++) {
      bytes[i] = (byte) (i * 7);
    }
    return bytes;
  }

  /**
   * Starts a call.
   *
   * @param receiver takes the bytes of the response, in any thread
   */
  void call(Consumer<byte[]> receiver);

  /** Makes a call and waits for its response. */
  default byte[] callAndWait() {
    CompletableFuture<byte[]> receiver = new CompletableFuture<>();
    call(receiver::complete);
    return receiver.join();
  }

  /** Returns the calls of a closed loop, which checks the size of each response. */
  default ClosedLoop.Calls calls() {
    return loop -> {
      Consumer<byte[]> callback = response -> loop.completed(response.length, SIZE);
      return () -> call(callback);
    };
  }

  @Override
  void close();
}
