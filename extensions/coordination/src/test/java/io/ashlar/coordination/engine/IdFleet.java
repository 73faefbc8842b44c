package io.ashlar.coordination.engine;

import io.ashlar.coordination.CoordinationException;
import io.ashlar.coordination.IdOptions;
import io.ashlar.coordination.UnknownUpdateOutcomeException;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.Weight;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Eight generators that compete for ten worker numbers in virtual time. They are killed, restarted
 * and suspended, their clocks step in both directions, and responses of their store are lost.
 */
public final class IdFleet implements LongUnaryOperator {
  private static final Duration LEASE = Duration.ofSeconds(1);
  private static final int IDS_PER_TURN = 4;

  private final Map<String, Versioned> entries = new HashMap<>();
  private final Map<String, Integer> faults = new TreeMap<>();
  private final int count;
  private SplittableRandom random;
  private long millis = Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();
  private long revision;
  private long decreases;

  public IdFleet(int count) {
    this.count = count;
  }

  /**
   * Returns for a seed how many ids are duplicates, or below the previous one of their generator.
   */
  @Override
  public long applyAsLong(long seed) {
    random = new SplittableRandom(seed);
    List<Process> processes = Stream.generate(Process::new).limit(8).toList();
    long[] ids = new long[count];
    for (int made = 0; made < count; millis++) {
      for (Process process : processes) {
        made = process.turn(ids, made);
      }
    }
    System.out.println("seed " + seed + ": " + count + " ids, " + faults);
    Arrays.sort(ids);
    return decreases + IntStream.range(1, count).filter(i -> ids[i] == ids[i - 1]).count();
  }

  private void note(String fault) {
    faults.merge(fault, 1, Integer::sum);
  }

  private enum Delivery {
    REQUEST_LOST,
    RESPONSE_LOST,
    @Weight(18)
    COMPLETE
  }

  /** What happens to a process before its turn. */
  private enum Event {
    KILL,
    @Weight(2)
    RESTART,
    PAUSE,
    @Weight(2)
    CLOCK_STEP,
    CLOCK_STEP_WITHIN_A_CALL,
    @Weight(40)
    BACKGROUND_RENEWAL,
    @Weight(9_953)
    NONE
  }

  /** Compare-and-set as the contracts prove it of each backend, but with lost messages. */
  private final class LossyRegisters implements Registers {
    @Override
    public Versioned get(String key) {
      return entries.get(key);
    }

    @Override
    public boolean compareAndSet(String key, long expected, byte[] value) {
      Delivery delivery = Choices.sample(random, Delivery.class);
      boolean matches = (entries.containsKey(key) ? entries.get(key).revision() : 0) == expected;
      if (matches && delivery != Delivery.REQUEST_LOST) {
        entries.put(key, new Versioned(key, value, ++revision));
      }
      if (delivery != Delivery.COMPLETE) {
        note(delivery == Delivery.REQUEST_LOST ? "lost requests" : "lost responses");
        throw new UnknownUpdateOutcomeException("no response", null);
      }
      return matches;
    }
  }

  private final class Process {
    private long offset;
    private long idleUntil;
    private Snowflake generator;
    private long last;

    /** Steps back between two readings within one call, if it is positive. */
    private int readingsUntilStep;

    private int readings;

    Process() {
      start();
    }

    private void start() {
      IdOptions options =
          IdOptions.ofDefaults().withWorkers(0, 9).withMaxWait(Duration.ZERO).withClock(this::now);
      generator = new Snowflake(new WorkerLease(new LossyRegisters(), "", options, LEASE), options);
      last = 0;
    }

    private Instant now() {
      if (readingsUntilStep > 0 && --readingsUntilStep == 0) {
        offset -= random.nextInt(300);
      }
      // A generator that waits for the next millisecond must get it.
      offset += ++readings % 16 == 0 ? 1 : 0;
      return Instant.ofEpochMilli(millis + offset);
    }

    int turn(long[] ids, int start) {
      int made = start;
      readings = 0;
      try {
        disturb();
        for (; millis >= idleUntil && made < Math.min(count, start + IDS_PER_TURN); made++) {
          ids[made] = generator.next();
          decreases += ids[made] > last ? 0 : 1;
          last = ids[made];
        }
      } catch (CoordinationException e) {
        note(e.getClass().getSimpleName());
        idleUntil = millis + 50;
      }
      return made;
    }

    private void disturb() {
      if (millis < idleUntil) {
        return;
      }
      switch (Choices.sample(random, Event.class)) {
        case KILL -> {
          note("kills");
          start();
        }
        case RESTART -> {
          note("restarts");
          restart();
        }
        case PAUSE -> {
          note("pauses");
          idleUntil = millis + random.nextInt(3_000);
        }
        case CLOCK_STEP -> {
          note("clock steps");
          offset = random.nextInt(-1_500, 1_500);
        }
        case CLOCK_STEP_WITHIN_A_CALL -> {
          note("clock steps within a call");
          readingsUntilStep = 3;
          restart();
        }
        case BACKGROUND_RENEWAL -> generator.renew();
        case NONE -> {}
      }
    }

    private void restart() {
      Snowflake old = generator;
      start();
      old.close();
    }
  }
}
