package io.ashlar.storage.btree.examples;

import static io.ashlar.storage.log.StorageCodec.bytes;
import static io.ashlar.storage.log.StorageCodec.longs;
import static io.ashlar.storage.log.StorageCodec.recordValues;
import static io.ashlar.storage.log.StorageCodec.strings;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.network.codec.Default;
import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.Cursor;
import io.ashlar.storage.btree.ReadView;
import io.ashlar.storage.btree.Snapshot;
import io.ashlar.storage.btree.Transaction;
import io.ashlar.storage.btree.Tree;
import io.ashlar.storage.btree.TreeWriter;
import io.ashlar.storage.log.StorageCodec;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Records as composite keys and as values. */
class RecordsExampleTest {
  // snippet: codecs
  record JobKey(Instant dueAt, long id) {}

  record Job(String command) {}

  static final StorageCodec<JobKey> JOB_KEYS = StorageCodec.recordKeys(JobKey.class);
  static final StorageCodec<Job> JOBS = StorageCodec.recordValues(Job.class);

  // end

  // snippet: due
  static List<Job> takeDueJobs(BTreeStore store, Instant now) {
    Tree<JobKey, Job> jobs = store.tree("jobs", JOB_KEYS, JOBS);
    return store.inTransaction(tx -> {
      List<Job> due = new ArrayList<>();
      for (Map.Entry<JobKey, Job> entry : jobs.in(tx).entries()) {
        if (entry.getKey().dueAt().isAfter(now)) {
          break; // all remaining jobs are due later
        }
        due.add(entry.getValue());
        jobs.in(tx).delete(entry.getKey());
      }
      return due;
    });
  }

  // end

  // snippet: by city
  record CityEntry(String city, long userId) {}

  static class Residents {
    private final Tree<Long, String> cities;
    private final Tree<CityEntry, byte[]> index;

    Residents(BTreeStore store) {
      cities = store.tree("cities", longs(), strings());
      index = store.tree("users by city", StorageCodec.recordKeys(CityEntry.class), bytes());
    }

    void setCity(Transaction tx, long userId, String city) {
      String previous = cities.in(tx).get(userId);
      if (previous != null) {
        index.in(tx).delete(new CityEntry(previous, userId));
      }
      cities.in(tx).put(userId, city);
      index.in(tx).put(new CityEntry(city, userId), new byte[0]); // the key says everything
    }

    List<Long> usersIn(ReadView view, String city) {
      return index.at(view).entriesWithPrefix(city).stream()
          .map(entry -> entry.getKey().userId())
          .toList();
    }
  }

  // end

  private BTreeStore store;

  @BeforeEach
  void open(@TempDir Path directory) {
    store = BTreeStore.open(directory);
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void schedulerFindsAllDueJobsInOrder() {
    Instant now = Instant.parse("2030-01-01T12:00:00Z");
    store.useTransaction(tx -> {
      for (long n = 1; n <= 400; n++) {
        Instant dueAt = now.plusMillis(1_500 * (n - 200));
        // The ids decrease, so the jobs are in order only if the key sorts by time first.
        JobKey key = new JobKey(dueAt, 1_000 - n);
        store.tree("jobs", JOB_KEYS, JOBS).in(tx).put(key, new Job("job " + n));
      }
    });

    assertThat(takeDueJobs(store, now))
        .isEqualTo(LongStream.rangeClosed(1, 200).mapToObj(n -> new Job("job " + n)).toList());
    assertThat(takeDueJobs(store, now)).isEmpty();
  }

  @Test
  void valueSurvivesReorderedFieldsAndANewFieldWithADefault() {
    record Product(int price, int stock) {}
    record LaterProduct(int stock, int price, @Default("EUR") String currency) {}
    store.tree("products", strings(), recordValues(Product.class)).put("tea", new Product(450, 3));

    LaterProduct tea =
        store.tree("products", strings(), recordValues(LaterProduct.class)).get("tea");

    assertThat(tea.price()).isEqualTo(450);
    assertThat(tea.stock()).isEqualTo(3);
    assertThat(tea.currency()).isEqualTo("EUR");
  }

  @Test
  void secondaryIndexMatchesWholeComponents() {
    Residents residents = new Residents(store);
    store.useTransaction(tx -> {
      residents.setCity(tx, 1, "Bern");
      residents.setCity(tx, 2, "Bernau");
      residents.setCity(tx, 3, "Oslo");
      residents.setCity(tx, 3, "Bern");
    });

    try (Snapshot snapshot = store.snapshot()) {
      assertThat(residents.usersIn(snapshot, "Bern")).containsExactly(1L, 3L);
      assertThat(residents.usersIn(snapshot, "Oslo")).isEmpty();
    }
  }

  @Test
  void prefixIsScannedBackwardCountedAndDeleted() {
    record OrderKey(long customerId, int number) {}
    StorageCodec<OrderKey> keys = StorageCodec.recordKeys(OrderKey.class);

    store.useTransaction(tx -> {
      TreeWriter<OrderKey, String> orders = store.tree("orders", keys, strings()).in(tx);
      orders.put(new OrderKey(254, 1), "tea");
      orders.put(new OrderKey(255, 1), "milk");
      orders.put(new OrderKey(255, 2), "bread");
      orders.put(new OrderKey(256, 1), "salt");

      Cursor<OrderKey, String> newest = orders.cursorWithPrefix(255);
      newest.seekToLast();
      assertThat(newest.value()).isEqualTo("bread");
      assertThat(orders.countPrefix(255)).isEqualTo(2);

      orders.deletePrefix(255);
      assertThat(orders.entries()).extracting(Map.Entry::getValue).containsExactly("tea", "salt");
    });
  }
}
