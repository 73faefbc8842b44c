package io.ashlar.benchmarks.suites.echo;

import io.ashlar.benchmarks.harness.load.generator.HttpClient;
import java.io.IOException;

/** The client of the echo servers. */
public final class EchoClient extends HttpClient {

  /** Creates a client that is not open yet. */
  public EchoClient() throws IOException {
    super(Echo.PATH, Echo.body());
  }
}
