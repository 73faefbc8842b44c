package io.ashlar.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.kv.coordinator.KvStats;
import io.ashlar.kv.coordinator.OperationKind;
import io.ashlar.network.codec.Default;
import io.ashlar.network.codec.JsonCodec;
import io.ashlar.network.codec.Removed;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** No release of an application erases what only another release's type can hold. */
class ChangedTypesTest {
  private static final String KEY = "ann";
  private static final Duration DAY = Duration.ofDays(1);
  private static final Older REPLACEMENT = new Older(2, OlderPlan.FREE, List.of());
  private static final Newer PLAIN = user(NewerPlan.FREE, 1, null);
  private static final Newer WITH_PHONE = user(NewerPlan.FREE, 1, "555");

  enum OlderPlan {
    FREE,
    @Default
    OTHER
  }

  enum NewerPlan {
    FREE,
    @Default
    OTHER,
    GOLD
  }

  record OlderItem(String name) {}

  record NewerItem(String name, @Default("1") int count) {}

  record Older(int visits, OlderPlan plan, List<OlderItem> items) {}

  record Newer(int visits, NewerPlan plan, List<NewerItem> items, Optional<String> phone) {}

  record Renamed(int visits, NewerPlan plan, List<NewerItem> items, Optional<String> mobile) {}

  @Removed("phone")
  record Latest(int visits, NewerPlan plan, List<NewerItem> items) {}

  enum Write {
    PUT,
    EXPIRING_PUT,
    PUT_ASYNC,
    EXPIRING_PUT_ASYNC,
    PUT_ALL,
    UPDATE,
    UPDATE_ASYNC,
    COMPARE_AND_SET,
    COMPARE_AND_SET_ASYNC;

    void replace(ConditionalBucket<String, Older> bucket) {
      switch (this) {
        case PUT -> bucket.put(KEY, REPLACEMENT);
        case EXPIRING_PUT -> bucket.put(KEY, REPLACEMENT, DAY);
        case PUT_ASYNC -> bucket.putAsync(KEY, REPLACEMENT).join();
        case EXPIRING_PUT_ASYNC -> bucket.putAsync(KEY, REPLACEMENT, DAY).join();
        case PUT_ALL -> bucket.putAll(Map.of(KEY, REPLACEMENT, "bob", REPLACEMENT));
        case UPDATE -> bucket.update(KEY, _ -> REPLACEMENT);
        case UPDATE_ASYNC -> bucket.updateAsync(KEY, _ -> REPLACEMENT).join();
        case COMPARE_AND_SET -> bucket.compareAndSet(KEY, bucket.get(KEY), REPLACEMENT);
        case COMPARE_AND_SET_ASYNC ->
            bucket.compareAndSetAsync(KEY, bucket.get(KEY), REPLACEMENT).join();
      }
    }
  }

  private static LocalCluster cluster;
  private static KvNode node;
  private static int buckets;
  private String name;

  @BeforeAll
  static void startNode() {
    cluster = LocalCluster.inMemory("a");
    node = cluster.startAll().getFirst();
  }

  @AfterAll
  static void stopNode() {
    cluster.close();
  }

  @BeforeEach
  void chooseBucket() {
    name = "users" + buckets++;
  }

  @ParameterizedTest
  @EnumSource
  void writeThatWouldEraseAPartFailsWithoutEffect(Write write) {
    ConditionalBucket<String, Older> older = open(Older.class);
    ConditionalBucket<String, Newer> newer = open(Newer.class);

    Map.of(
            "phone", WITH_PHONE,
            "items.count", user(NewerPlan.FREE, 0, null),
            "plan.GOLD", user(NewerPlan.GOLD, 1, null))
        .forEach((part, stored) -> {
          newer.put(KEY, stored);

          assertThatThrownBy(() -> write.replace(older))
              .hasMessageContainingAll("erase " + part, "@StoredAs", "@Removed", "delete");

          assertThat(newer.entries()).containsExactly(Map.entry(KEY, stored));
        });
  }

  @ParameterizedTest
  @EnumSource
  void valueWithDefaultsStaysWritable(Write write) {
    ConditionalBucket<String, Older> older = open(Older.class);
    open(Newer.class).put(KEY, PLAIN);

    write.replace(older);

    assertThat(older.get(KEY)).isEqualTo(REPLACEMENT);
  }

  @Test
  void readsAndDeletionsPass() {
    ConditionalBucket<String, Older> older = open(Older.class);
    List<Consumer<String>> deletions =
        List.of(
            older::delete,
            key -> older.update(key, _ -> null),
            key -> older.compareAndDelete(key, older.get(key)),
            _ -> older.clear());

    for (Consumer<String> deletion : deletions) {
      open(Newer.class).put(KEY, WITH_PHONE);
      assertThat(older.get(KEY).visits).isOne();
      assertThat(older.putIfAbsent(KEY, REPLACEMENT)).isFalse();

      deletion.accept(KEY);

      assertThat(older.containsKey(KEY)).isFalse();
      older.put(KEY, REPLACEMENT);
    }
  }

  @ParameterizedTest
  @EnumSource
  void putOfEachConsistencyIsCheckedInJsonToo(Consistency consistency) {
    BucketOptions options = BucketOptions.ofDefaults().withConsistency(consistency);
    DataType<String> keys = DataType.of(String.class);
    node.bucket(name, keys, DataType.of(Newer.class).with(JsonCodec.ofDefaults()), options)
        .put(KEY, WITH_PHONE);
    Bucket<String, Older> older =
        node.bucket(name, keys, DataType.of(Older.class).with(JsonCodec.ofDefaults()), options);

    assertThat(older.putAsync(KEY, REPLACEMENT).handle((_, failure) -> failure).join())
        .isInstanceOf(KvException.class)
        .hasMessageContaining("erase phone");
  }

  @Test
  void siblingWriteFailsOnlyIfItReplacesSuchAValue() {
    SiblingBucket<String, Older> older = node.siblingBucket(name, String.class, Older.class);
    SiblingBucket<String, Newer> newer = node.siblingBucket(name, String.class, Newer.class);
    newer.put(KEY, WITH_PHONE, newer.emptyContext(KEY));
    Context seen = older.get(KEY).context();

    assertThatThrownBy(() -> older.put(KEY, REPLACEMENT, seen)).hasMessageContaining("erase phone");
    assertThatThrownBy(() -> older.putAsync(KEY, REPLACEMENT, seen).join())
        .hasMessageContaining("erase phone");
    assertThatThrownBy(() -> older.merge(KEY, List::getFirst)).hasMessageContaining("erase phone");
    older.put(KEY, REPLACEMENT, older.emptyContext(KEY));

    assertThat(newer.get(KEY).values()).hasSize(2).contains(WITH_PHONE);
    older.delete(KEY, seen);
    assertThat(older.merge(KEY, List::getFirst)).isEqualTo(REPLACEMENT);
  }

  @Test
  void renamedOptionalIsNotErased() {
    open(Newer.class).put(KEY, WITH_PHONE);

    assertThatThrownBy(() -> open(Renamed.class).update(KEY, same -> same))
        .isInstanceOf(KvException.class)
        .hasMessageContaining("erase phone");
  }

  @Test
  void putReadsFirstOnlyWhileItsReleaseLacksAPart() {
    open(Older.class).put(KEY, REPLACEMENT);
    ConditionalBucket<String, Newer> newer = open(Newer.class);
    ConditionalBucket<String, Older> older = open(Older.class);
    ConditionalBucket<String, Latest> latest = open(Latest.class);

    assertThat(readsOf(() -> newer.put(KEY, WITH_PHONE))).isZero();
    assertThat(readsOf(() -> latest.put(KEY, new Latest(1, NewerPlan.FREE, List.of())))).isZero();
    assertThat(readsOf(() -> older.put(KEY, REPLACEMENT))).isOne();
  }

  /** The client opens the bucket before it has the topology, and with it the list of versions. */
  @Test
  void firstPutOfANewProcessIsChecked() {
    open(Newer.class).put(KEY, WITH_PHONE);

    try (KvClient client = cluster.connect()) {
      CompletableFuture<Void> put =
          client.conditionalBucket(name, String.class, Older.class).putAsync(KEY, REPLACEMENT);

      assertThatThrownBy(put::join).hasMessageContaining("erase phone");
    }
  }

  private static long readsOf(Runnable call) {
    KvStats stats = node.runtime.coordinator().stats;
    long before = stats.count(OperationKind.READ, KvStats.Outcome.SUCCESS);
    call.run();
    return stats.count(OperationKind.READ, KvStats.Outcome.SUCCESS) - before;
  }

  private <V> ConditionalBucket<String, V> open(Class<V> type) {
    return node.conditionalBucket(name, String.class, type);
  }

  private static Newer user(NewerPlan plan, int count, String phone) {
    return new Newer(1, plan, List.of(new NewerItem("tea", count)), Optional.ofNullable(phone));
  }
}
