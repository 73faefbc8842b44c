package io.ashlar.benchmarks.rpc;

import java.util.concurrent.CompletableFuture;

/** The remote interface of the libraries that serve plain Java interfaces. */
public interface EchoService {
  byte[] echo(byte[] payload);

  CompletableFuture<byte[]> echoLater(byte[] payload);
}
