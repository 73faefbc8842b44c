package io.ashlar.storage.btree;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A helper method may read the store by itself inside a transaction. These tests fail if it gets a
 * snapshot that is never validated, because concurrent updates would then be lost.
 */
class NestedReadTest {
  @Test
  void updateCannotOpenASecondSnapshot(@TempDir Path directory) {
    try (BTreeStore store = BTreeStore.open(directory)) {
      assertThatIllegalStateException()
          .isThrownBy(() -> store.useTransaction(tx -> store.read(Snapshot::treeNames)))
          .withMessageContaining("use the transaction that was passed in");
      assertThatIllegalStateException()
          .isThrownBy(() -> store.useTransaction(tx -> store.snapshot().close()));
    }
  }
}
