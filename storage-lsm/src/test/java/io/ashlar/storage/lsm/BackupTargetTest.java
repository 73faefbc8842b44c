package io.ashlar.storage.lsm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.ashlar.storage.log.StorageException;
import io.ashlar.testkit.files.FileFault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A backup accepts a directory with unrelated files, such as the root of an empty volume. */
class BackupTargetTest extends InMemoryStoreFixture {
  private final Path volume = disk.getPath("/volume");

  @BeforeEach
  void formatVolume() throws IOException {
    Files.createDirectories(volume.resolve("lost+found"));
    Files.createFile(volume.resolve(".keep"));
  }

  @Test
  void aBackupIntoAnEmptyVolumeCanBeOpened() {
    try (LsmStore store = LsmStore.open(directory, options().build())) {
      store.put(key(1), VALUE);

      store.backup(volume);

      assertThatExceptionOfType(StorageException.class)
          .isThrownBy(() -> store.backup(volume))
          .withMessageContaining("it has files of a store");
    }
    try (LsmStore backup = LsmStore.open(volume, options().build())) {
      assertThat(backup.get(key(1))).isEqualTo(VALUE);
    }
  }

  @Test
  void aFailedBackupRemovesOnlyItsOwnFiles() {
    try (LsmStore store = LsmStore.open(directory, options().build())) {
      store.put(key(1), VALUE);
      store.flush();
      disk.inject(
          FileFault.ioError(), operation -> operation.toString().contains("/volume/MANIFEST"));

      assertThatExceptionOfType(StorageException.class).isThrownBy(() -> store.backup(volume));

      assertThat(volume.resolve("lost+found")).exists();
      assertThat(volume.resolve(".keep")).exists();
      disk.clearFaults();
      store.backup(volume);
    }
  }
}
