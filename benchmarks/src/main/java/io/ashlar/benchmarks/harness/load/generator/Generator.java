package io.ashlar.benchmarks.harness.load.generator;

import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * The thread that generates a load: it sends due requests and receives responses in a loop.
 *
 * <p>It spins while the next request is near, because a sleeping thread wakes up 50 to 1000
 * microseconds late, which would be added to every latency. So above some hundred requests per
 * second, it uses every core that is otherwise idle. But it yields between two polls, so a server
 * on a machine with two cores gets both. The lag of {@link OpenLoop} shows when this was not
 * enough.
 */
public final class Generator {
  /** The generator spins if the next request is due within this time. */
  private static final long SPIN_NANOS = 2_000_000;

  private final LoadClient client;
  private final long serverPid;
  private final long drainNanos;

  /**
   * Creates a generator.
   *
   * @param client an open client with as many lines as the stages will have; not closed here
   * @param serverPid process whose CPU time is measured, or 0 for none
   * @param drainNanos longest time to wait for the last responses of a stage
   */
  public Generator(LoadClient client, long serverPid, long drainNanos) {
    this.client = client;
    this.serverPid = serverPid;
    this.drainNanos = drainNanos;
  }

  /**
   * Runs one stage and waits for its last responses.
   *
   * @throws IOException if the connections to the server cannot be restored, or it gives no
   *     response
   */
  public LoadResult run(LoadStage stage) throws IOException {
    LoadTally tally = new LoadTally(stage);
    long begin = System.nanoTime();
    CpuProbe probe =
        new CpuProbe(
            serverPid, begin + stage.warmUpNanos(), begin + stage.endNanos(), tally::responses);
    probe.start();
    OpenLoop loop = new OpenLoop(stage, System::nanoTime, this::send, tally);
    long giveUp = begin + stage.endNanos() + drainNanos;
    while (!loop.isDone()) {
      long wait = waitMillis(loop.sendDue());
      client.poll(wait, loop::completed);
      if (!loop.isDone() && System.nanoTime() - giveUp >= 0) {
        loop.abandon();
        throwIfNothingWorks(tally);
        for (int line = 0; line < stage.lines(); line++) {
          client.abandon(line);
        }
        break;
      }
      if (wait == 0) {
        yieldCore();
      }
    }
    join(probe);
    return tally.result(probe.nanosPerRequest(), probe.resolution());
  }

  /**
   * Returns how long to wait for a response. While no request is due, waiting does no harm, because
   * a response ends it.
   */
  static long waitMillis(long idleNanos) {
    if (idleNanos == Long.MAX_VALUE) {
      return 1;
    }
    return Math.max(0, idleNanos - SPIN_NANOS) / 1_000_000;
  }

  /** The server may need the core to respond. */
  @SuppressWarnings("ThreadPriorityCheck")
  private static void yieldCore() {
    Thread.yield();
  }

  private static void throwIfNothingWorks(LoadTally tally) throws IOException {
    if (tally.responses() == 0) {
      throw new IOException("the server responded to no request");
    }
  }

  private void send(int line) {
    try {
      client.send(line);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void join(Thread probe) {
    try {
      probe.join();
    } catch (InterruptedException e) {
      probe.interrupt();
      Thread.currentThread().interrupt();
    }
  }
}
