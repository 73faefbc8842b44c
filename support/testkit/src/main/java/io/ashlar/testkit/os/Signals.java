package io.ashlar.testkit.os;

import java.io.IOException;

/** Sends Unix signals. */
public final class Signals {
  private Signals() {}

  /**
   * Sends a signal through the shell's own {@code kill}, which exists on every Unix, unlike the
   * program of that name.
   *
   * @param name such as {@code STOP}
   * @param target the receiving process
   * @return the exit code of {@code kill}, which is 0 if the signal was sent
   * @throws IOException if there is no Unix shell
   */
  public static int send(String name, Process target) throws IOException {
    Process shell = new ProcessBuilder("sh", "-c", "kill -" + name + " " + target.pid()).start();
    return shell.onExit().join().exitValue();
  }
}
