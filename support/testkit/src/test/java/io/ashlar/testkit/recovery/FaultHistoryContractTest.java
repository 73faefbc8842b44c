package io.ashlar.testkit.recovery;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.testkit.files.FileOperation;
import io.ashlar.testkit.random.SeededRandom;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The contract accepts a correct toy store, and rejects one that lacks an fsync. */
@Tag("long")
class FaultHistoryContractTest extends FaultHistoryContract<CounterFile, Long> {
  private boolean syncs = true;
  private int step;

  FaultHistoryContractTest() {
    require("callback");
    operation(
        "call back",
        1,
        counter -> {
          count("callback");
          for (int call = 0; call < 100; call++) {
            mayRunOutOfMemory();
          }
        });
    operation(
        "add", 5, counter -> write(state() + step, Survives.POWER_LOSS, () -> counter.add(step)));
    operation(
        "copy", 1, counter -> copy(target -> new CounterFile(target, true).add(counter.value())));
  }

  @Override
  protected int histories() {
    return 100;
  }

  @Override
  protected Long begin() {
    return 0L;
  }

  @Override
  protected void configure() {
    step = option("step", List.of(1, 7));
  }

  @Override
  protected CounterFile open(Path directory) {
    return new CounterFile(directory, syncs);
  }

  @Override
  protected Long read(CounterFile counter) {
    return counter.value();
  }

  @Override
  protected Long inspect(Path directory) {
    return open(directory).value();
  }

  @Override
  protected boolean isWritable(CounterFile counter) {
    return counter.isWritable();
  }

  @Override
  protected boolean isFatal(FileOperation failed, boolean isDiskFull) {
    return true;
  }

  @Override
  protected boolean reportsFault(RuntimeException failure) {
    return failure instanceof UncheckedIOException;
  }

  @Test
  void findsAMissingFsync() {
    syncs = false;

    assertThatThrownBy(() -> keepsItsPromisesThroughFaultsAndCrashes(SeededRandom.of(1)))
        .hasMessageContaining("was acknowledged");
  }
}
