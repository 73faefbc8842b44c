package io.ashlar.testkit.recovery;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.random.SeededRandom;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The contract accepts a correct toy store, and rejects one that lacks an fsync. */
@Tag("long")
class ConcurrentWritesContractTest extends ConcurrentWritesContract<CounterFile> {
  private boolean syncs = true;

  @Override
  protected int rounds() {
    return 4;
  }

  @Override
  protected CounterFile open(Path directory, SeededRandom random) {
    return new CounterFile(directory, syncs);
  }

  /** Each writer has one byte of the number. */
  @Override
  protected void write(CounterFile counter, int writer, int count, boolean isSynced) {
    counter.add(1L << (Byte.SIZE * writer));
  }

  @Override
  protected int[] read(CounterFile counter) {
    long value = counter.value();
    return IntStream.range(0, WRITERS).map(i -> (int) (value >> (Byte.SIZE * i)) & 0xFF).toArray();
  }

  @Override
  protected void maintain(CounterFile counter, SeededRandom random) {
    read(counter);
  }

  @Override
  protected boolean reportsFault(RuntimeException failure) {
    return failure instanceof UncheckedIOException;
  }

  @Override
  protected List<OperationKind> kindsOfOperations() {
    return List.of(OperationKind.FORCE);
  }

  @Override
  protected boolean hidesWritesUntilDurable() {
    return true;
  }

  @Test
  void findsAMissingFsync() {
    syncs = false;

    assertThatThrownBy(() -> keepsWhatItAcknowledgesToConcurrentThreads(SeededRandom.of(1)))
        .hasMessageContaining("was acknowledged");
  }
}
