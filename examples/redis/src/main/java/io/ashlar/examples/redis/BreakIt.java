package io.ashlar.examples.redis;

import io.ashlar.examples.launcher.Launcher;
import io.ashlar.examples.launcher.Load;
import io.ashlar.examples.launcher.Settings;
import io.ashlar.examples.launcher.Waits;
import io.ashlar.testkit.process.FreePorts;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Kills a server under load, starts it again, and counts the acknowledged writes that are gone. */
final class BreakIt {
  private static final int PIPELINE = 50;
  private static final Pattern INFO = Pattern.compile("at_risk:(\\d+)\\s+snapshot_pause_ms:(\\d+)");

  /**
   * The result for one kind of persistence.
   *
   * @param atRisk the largest sampled number of acknowledged writes that were not durable yet
   * @param wrong the keys that differ from the state after some prefix of the writes
   */
  record Result(
      long acknowledged,
      double perSecond,
      long pauseMillis,
      double restartSeconds,
      long lost,
      long atRisk,
      long wrong) {}

  private final int keyCount;

  // Written by the load, and read after it has ended.
  private long acknowledged;
  private long atRisk;
  private long pauseMillis;

  private BreakIt(int keyCount) {
    this.keyCount = keyCount;
  }

  static Result run(Launcher launcher, Settings settings, Persistence persistence)
      throws IOException {
    String name = persistence.name().toLowerCase(Locale.ROOT) + "-" + System.currentTimeMillis();
    int port = FreePorts.next();
    launcher.start(
        name,
        Server.class,
        settings
            .with("PORT", port)
            .with("PERSISTENCE", persistence)
            .with("SNAPSHOT_SECONDS", settings.text("SNAPSHOT_SECONDS", "2")));
    launcher.awaitReady();
    BreakIt test = new BreakIt(settings.number("KEYS", 100_000, 1_000_000));
    double seconds;
    try (Client client = new Client(port);
        Load load = new Load(1, Duration.ZERO, () -> test.write(client))) {
      long start = System.nanoTime();
      Waits.sleep(settings.seconds("LOAD_SECONDS", 5));
      load.awaitSteps(2);
      seconds = Waits.secondsSince(start);
      launcher.kill(name);
    }
    long start = System.nanoTime();
    launcher.restart(name);
    try (Client client = new Client(port)) {
      return test.check(client, seconds, Waits.secondsSince(start));
    } finally {
      launcher.kill(name);
    }
  }

  /** Write number n sets the key {@code n % keyCount} to n. */
  private void write(Client client) {
    try {
      for (int i = 1; i <= PIPELINE; i++) {
        client.send("SET", "key:" + (acknowledged + i) % keyCount, Long.toString(acknowledged + i));
      }
      for (int i = 1; i <= PIPELINE; i++) {
        Object reply = client.read();
        if (!reply.equals("+OK")) {
          throw new IllegalStateException("a write was rejected: " + reply);
        }
      }
      acknowledged += PIPELINE;
      Matcher info = INFO.matcher(acknowledged % 1_000 == 0 ? client.call("INFO").toString() : "");
      if (info.find()) {
        atRisk = Math.max(atRisk, Long.parseLong(info.group(1)));
        pauseMillis = Math.max(pauseMillis, Long.parseLong(info.group(2)));
      }
    } catch (IOException killed) {
      Waits.sleep(Duration.ofMillis(10));
    }
  }

  private Result check(Client client, double seconds, double restartSeconds) throws IOException {
    for (int key = 0; key < keyCount; key++) {
      client.send("GET", "key:" + key);
    }
    long[] values = new long[keyCount];
    for (int key = 0; key < keyCount; key++) {
      String reply = client.read().toString();
      values[key] = reply.equals("nil") ? 0 : Long.parseLong(reply.substring(1));
    }
    long last = Arrays.stream(values).max().orElseThrow();
    long wrong =
        IntStream.range(0, keyCount)
            .filter(key -> values[key] != Math.max(0, last - Math.floorMod(last - key, keyCount)))
            .count();
    long lost = Math.max(0, acknowledged - last);
    return new Result(
        acknowledged, acknowledged / seconds, pauseMillis, restartSeconds, lost, atRisk, wrong);
  }
}
