package io.ashlar.storage.lsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.log.file.FileKind;
import io.ashlar.storage.log.file.StoreDirectory;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.OperationKind;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** On Windows, a backup program holds all tables for longer than the store waits. */
@Tag("long")
class HeldTablesTest {
  private static final int TABLES = 3;

  @Test
  void compactionWaitsForOneOfItsInputsAndTheNextOpeningDeletesThem() {
    CrashFileSystem disk = CrashFileSystem.builder().windows().build();
    Path directory = disk.getPath("/store");
    LsmOptions options = Buffered.options().executor(Runnable::run).build();
    Map<String, Integer> attempts = new HashMap<>();
    try (LsmStore store = LsmStore.open(directory, options)) {
      for (byte value = 0; value < TABLES; value++) {
        store.put(new byte[] {1}, new byte[] {value});
        store.flush();
      }
      disk.inject(
          FileFault.sharingViolation(),
          operation ->
              operation.kind() == OperationKind.DELETE
                  && FileKind.TABLE.number(operation.path().replace("/store/", "")) >= 0
                  && attempts.merge(operation.path(), 1, Integer::sum) > 0);

      store.compact();

      assertThat(attempts.values()).hasSize(TABLES).filteredOn(count -> count > 1).hasSize(1);
    }
    disk.clearFaults();
    try (LsmStore store = LsmStore.open(directory, options)) {
      assertThat(store.get(new byte[] {1})).containsExactly(TABLES - 1);
      assertThat(StoreDirectory.readOnly(directory).numbers(FileKind.TABLE)).hasSize(1);
    }
  }
}
