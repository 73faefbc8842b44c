package io.ashlar.benchmarks.rpc;

import java.util.concurrent.CompletableFuture;

/** Returns each payload. It is public because Dubbo generates a class that calls it. */
public final class EchoHandler implements EchoService {
  @Override
  public byte[] echo(byte[] payload) {
    return payload;
  }

  @Override
  public CompletableFuture<byte[]> echoLater(byte[] payload) {
    return CompletableFuture.completedFuture(payload);
  }
}
