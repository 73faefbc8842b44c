package io.ashlar.storage.btree.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.Isolation;
import io.ashlar.storage.btree.Stores;
import io.ashlar.storage.btree.Transaction;
import io.ashlar.storage.btree.TreeWriter;
import io.ashlar.storage.log.Durability;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.recovery.DurableStore;
import io.ashlar.testkit.recovery.DurableStoreContract;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;

/** Power is lost before every file operation, and the store is recovered and checked. */
@Tag("generated")
class StorePowerLossTest extends DurableStoreContract {
  private static final AtomicLong IMAGES = new AtomicLong();

  @AfterAll
  static void printCount() {
    System.out.println(IMAGES + " crash images were recovered and checked");
  }

  @Override
  protected int commits() {
    return Tier.select(40, 100, 1_000);
  }

  @Override
  protected int sample() {
    return Tier.select(64, 16, 1);
  }

  @Override
  protected DurableStore open(Path directory) {
    return new Adapter(BTreeStore.open(directory, Stores.tiny().build()));
  }

  @Override
  protected void checkRecovered(DurableStore recovered, Path directory) {
    BTreeStore store = ((Adapter) recovered).store;
    Stores.put(store, 0, 1, "after the crash");
    assertThat(store.verify().snapshotPages()).isZero();
    IMAGES.incrementAndGet();
  }

  private static final class Adapter implements DurableStore {
    final BTreeStore store;
    private Transaction tx;
    private int commits;

    Adapter(BTreeStore store) {
      this.store = store;
    }

    private TreeWriter<byte[], byte[]> tree() {
      tx = tx != null ? tx : store.begin(Isolation.SERIALIZABLE);
      return Stores.raw(store, "c").in(tx);
    }

    @Override
    public void put(byte[] key, byte[] value) {
      tree().put(key, value);
    }

    @Override
    public void delete(byte[] key) {
      tree().delete(key);
    }

    @Override
    public void commit() {
      commit(Durability.SYNC);
    }

    @Override
    public void commitUnsynced() {
      commit(Durability.OS_BUFFERED);
    }

    private void commit(Durability durability) {
      if (++commits % 30 == 0) {
        store.compact();
      }
      tx.setDurability(durability);
      tx.commit();
      tx = null;
    }

    @Override
    public List<Map.Entry<byte[], byte[]>> scan() {
      return store.read(
          view -> List.copyOf(Stores.toMap(Stores.raw(store, "c").at(view)).entrySet()));
    }

    @Override
    public void close() {
      store.close();
    }
  }
}
