package io.ashlar.storage.lsm.examples;

import static io.ashlar.storage.log.StorageCodec.recordKeys;
import static io.ashlar.storage.log.StorageCodec.recordValues;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.log.StorageCodec;
import io.ashlar.storage.lsm.LsmOptions;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.TypedCursor;
import io.ashlar.storage.lsm.TypedStore;
import io.ashlar.storage.lsm.WriteBatch;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.random.SeededRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/**
 * Moves last year's orders to a new key and a renamed field. Each step deletes the entries that it
 * copies, atomically, so the old view is the list of remaining work and a restart simply continues.
 */
class MigrationExampleTest {
  // Keep the old records for the migration. Their class names are not stored.
  record OldKey(int id) {}

  record OldOrder(String customer, long amount) {}

  record OrderKey(String customer, long id) {}

  record Order(long cents) {}

  private static final StorageCodec<OldKey> OLD_KEYS = recordKeys(OldKey.class);
  private static final StorageCodec<OldOrder> OLD_ORDERS = recordValues(OldOrder.class);
  private static final StorageCodec<OrderKey> KEYS = recordKeys(OrderKey.class);
  private static final StorageCodec<Order> ORDERS = recordValues(Order.class);
  private static final int ORDERS_PER_STEP = 100;

  @Test
  void migrationResumesAfterAKill() {
    CrashFileSystem disk = CrashFileSystem.create();
    CompletableFuture<CrashFileSystem> afterKill = new CompletableFuture<>();
    try (LsmStore store = LsmStore.open(disk.getPath("/shop"))) {
      for (int id = 0; id < 250; id++) {
        store
            .typed("orders", OLD_KEYS, OLD_ORDERS)
            .put(new OldKey(id), new OldOrder("ann", 100L * id));
      }
      migrateSome(store);
      // The kill comes when the second step first touches the disk, so that step is lost.
      disk.onOperation(operation ->
          afterKill.complete(disk.crash(CrashPolicy.LOSE_UNSYNCED, SeededRandom.of(1))));
      migrateSome(store);
    }

    try (LsmStore store = LsmStore.open(afterKill.join().getPath("/shop"))) {
      int steps = 0;
      // Run this at each start, before the application uses the orders.
      while (migrateSome(store)) {
        steps++;
      }

      assertThat(steps).isEqualTo(2);
      Map<OrderKey, Order> orders = new HashMap<>();
      store.typed("orders-2", KEYS, ORDERS).forEach(orders::put);
      assertThat(orders)
          .hasSize(250)
          .containsEntry(new OrderKey("ann", 7), new Order(700))
          .containsEntry(new OrderKey("ann", 249), new Order(24_900));
    }
  }

  @Test
  void migratedOrdersExpireAsBefore() {
    AtomicReference<Instant> now = new AtomicReference<>(Instant.parse("2027-01-01T00:00:00Z"));
    LsmOptions options = LsmOptions.builder().clock(now::get).build();
    try (LsmStore store = LsmStore.open(CrashFileSystem.create().getPath("/shop"), options)) {
      TypedStore<OldKey, OldOrder> source = store.typed("orders", OLD_KEYS, OLD_ORDERS);
      source.put(new OldKey(1), new OldOrder("ann", 100), Duration.ofDays(30));
      source.put(new OldKey(2), new OldOrder("ann", 200));
      now.set(Instant.parse("2027-01-30T00:00:00Z"));

      migrateSome(store);

      TypedStore<OrderKey, Order> target = store.typed("orders-2", KEYS, ORDERS);
      assertThat(target.containsKey(new OrderKey("ann", 1))).isTrue();
      now.set(Instant.parse("2027-01-31T00:00:00Z"));
      assertThat(target.entries().stream())
          .containsExactly(Map.entry(new OrderKey("ann", 2), new Order(200)));
    }
  }

  /** Moves the next orders, and returns false if none were left. */
  private static boolean migrateSome(LsmStore store) {
    TypedStore<OldKey, OldOrder> source = store.typed("orders", OLD_KEYS, OLD_ORDERS);
    TypedStore<OrderKey, Order> target = store.typed("orders-2", KEYS, ORDERS);
    WriteBatch batch = new WriteBatch();
    int moved = 0;
    try (TypedCursor<OldKey, OldOrder> cursor = source.cursor(null, null)) {
      for (cursor.seekToFirst(); cursor.isValid() && moved < ORDERS_PER_STEP; cursor.next()) {
        OldOrder old = cursor.value();
        OrderKey key = new OrderKey(old.customer(), cursor.key().id());
        Order order = new Order(old.amount());
        // snippet: keep the expiry
        Optional<Instant> until = cursor.expiresAt();
        if (until.isPresent()) {
          batch.put(target, key, order, until.get());
        } else {
          batch.put(target, key, order);
        }
        // end
        moved++;
      }
      batch.deleteRange(source, null, cursor.isValid() ? cursor.key() : null);
    }
    store.write(batch);
    return moved > 0;
  }
}
