package io.ashlar.kv.generated;

import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.topology.Model;
import io.ashlar.testkit.random.SeededRandom;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * The sizes, options and faults of one simulated run. Each seed draws its own (swarm testing),
 * because some mistakes show only when pulls queue up behind many partitions or a low repair rate.
 *
 * @param coldKeys the number of keys that are written once and never again
 * @param wrongClockOffset the error of the one clock that {@link MoveFault#WRONG_CLOCK} changes
 */
record SwarmConfiguration(
    int founders,
    BucketStorage storage,
    int partitions,
    Model coldModel,
    int coldKeys,
    int valueBytes,
    long repairBytesPerSecond,
    boolean hasSlowDisks,
    Duration wrongClockOffset,
    List<MoveFault> faults) {
  private static final int MAX_COLD_BYTES = 600_000;
  private static final long DEFAULT_REPAIR_RATE = 64 << 20;

  static SwarmConfiguration draw(SeededRandom random, boolean hasSlowDisks) {
    BucketStorage storage =
        hasSlowDisks ? BucketStorage.SYNC : any(random, List.of(BucketStorage.values()));
    int keys = any(random, List.of(100, 100, 300, 300, 1_000, 3_000));
    int valueBytes = Math.min(MAX_COLD_BYTES / keys, any(random, List.of(10, 100, 400, 4_000)));
    // A throttled node needs a few seconds to copy its share, whatever the amount of data.
    long throttledRate = Math.max(4_096, keys * (valueBytes + 20L) / random.nextInt(2, 8));
    List<MoveFault> faults =
        Stream.of(MoveFault.values())
            .filter(fault -> fault != MoveFault.KILL_ALL || storage != BucketStorage.MEMORY)
            .filter(fault -> random.nextBoolean())
            .toList();
    return new SwarmConfiguration(
        any(random, List.of(3, 3, 3, 4)),
        storage,
        any(random, List.of(1, 4, 8, 16, 16, 32, 64, 256)),
        any(random, List.of(Model.values())),
        keys,
        valueBytes,
        random.nextInt(4) == 0 ? DEFAULT_REPAIR_RATE : throttledRate,
        hasSlowDisks,
        Duration.ofHours(any(random, List.of(-24, -2, 1, 2, 24 * 365))),
        faults.isEmpty() ? List.of(MoveFault.WIPE) : faults);
  }

  /** Returns this configuration with buckets on disk. */
  SwarmConfiguration onDisk() {
    return new SwarmConfiguration(
        founders,
        storage == BucketStorage.MEMORY ? BucketStorage.SYNC : storage,
        partitions,
        coldModel,
        coldKeys,
        valueBytes,
        repairBytesPerSecond,
        hasSlowDisks,
        wrongClockOffset,
        faults);
  }

  /** Returns this configuration with so little data that a backup takes only a few seconds. */
  SwarmConfiguration small() {
    return new SwarmConfiguration(
        founders,
        storage,
        Math.min(partitions, 8),
        coldModel,
        Math.min(coldKeys, 300),
        valueBytes,
        repairBytesPerSecond,
        hasSlowDisks,
        wrongClockOffset,
        faults);
  }

  static <T> T any(SeededRandom random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
