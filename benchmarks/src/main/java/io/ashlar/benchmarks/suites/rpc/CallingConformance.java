package io.ashlar.benchmarks.suites.rpc;

import io.ashlar.benchmarks.harness.fork.Conformance;
import io.ashlar.benchmarks.harness.loop.ClosedLoop;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;

/** Checks that the service returns the payload, both ways of calling it. */
public final class CallingConformance implements Conformance {
  /** Called by name. */
  public CallingConformance() {}

  @Override
  public void check(String adapter) {
    try (Calling calling = Calling.named(adapter)) {
      CompletableFuture<byte[]> response = new CompletableFuture<>();
      calling.call(response::complete);
      if (!Arrays.equals(response.join(), Calling.payload())
          || !Arrays.equals(calling.callAndWait(), Calling.payload())) {
        throw new AssertionError(adapter + " does not return the payload");
      }
      ClosedLoop.run(calling.calls(), 64, 1_000);
    }
  }
}
