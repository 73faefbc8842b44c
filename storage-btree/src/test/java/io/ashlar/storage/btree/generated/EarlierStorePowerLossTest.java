package io.ashlar.storage.btree.generated;

import io.ashlar.storage.btree.EarlierStore;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.recovery.DurableStore;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/**
 * The same power losses, beginning with a store that bb749c9f9 has left with commits in its log.
 */
@Tag("long")
class EarlierStorePowerLossTest extends StorePowerLossTest {
  @Override
  protected CrashFileSystem prepare(CrashFileSystem empty) {
    return EarlierStore.REOPENED_AND_KILLED_WITH_COMMITS_IN_THE_LOG.copyTo(empty);
  }

  @Override
  protected int commits() {
    return super.commits() / 3;
  }

  @Override
  protected void checkRecovered(DurableStore recovered, Path directory) {
    EarlierStore.assertWhole(((Adapter) recovered).store);
    super.checkRecovered(recovered, directory);
  }
}
