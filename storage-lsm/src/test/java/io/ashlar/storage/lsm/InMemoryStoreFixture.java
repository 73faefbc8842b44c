package io.ashlar.storage.lsm;

import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.random.SeededRandom;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Tag;

/** A disk in memory, and options with virtual clocks and no threads. */
@Tag("long")
abstract class InMemoryStoreFixture {
  static final byte[] VALUE = {1};

  final CrashFileSystem disk = CrashFileSystem.create();
  final Path directory = disk.getPath("/db");
  Instant now = Instant.parse("2026-01-01T00:00:00Z");
  long nanos;

  LsmOptionsBuilder options() {
    return Buffered.options()
        .memoryBytes(1 << 20)
        .clock(() -> now)
        .ticker(() -> nanos)
        .random(SeededRandom.of(disk.operationCount()))
        .executor(Runnable::run);
  }

  static byte[] key(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }

  static byte[] noise(int seed, int length) {
    byte[] bytes = new byte[length];
    SeededRandom.of(seed).nextBytes(bytes);
    return bytes;
  }
}
