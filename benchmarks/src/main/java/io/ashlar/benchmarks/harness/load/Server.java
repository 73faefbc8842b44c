package io.ashlar.benchmarks.harness.load;

import io.ashlar.benchmarks.harness.Session;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A way to start one server on a port of the loopback interface. */
public sealed interface Server permits JvmServer, ExternalServer {

  /** Returns why the server cannot run on this machine and how to change that; empty if it can. */
  Optional<String> missing();

  /**
   * Returns the command that runs the server in the foreground until it is ended.
   *
   * @param folder an empty folder for its configuration and data
   * @param port the port to listen on
   * @throws IOException if the folder cannot be written
   */
  List<String> command(Session session, Path folder, int port) throws IOException;
}
