package io.ashlar.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.network.codec.Codec;
import io.ashlar.network.codec.CompactCodec;
import io.ashlar.network.codec.Format;
import io.ashlar.network.codec.NamedType;
import java.lang.reflect.Type;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The methods of buckets, on three nodes in this JVM. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BucketTest {
  private static final BucketOptions DEFAULTS = BucketOptions.ofDefaults();
  private static final BucketOptions TIMESTAMPED =
      DEFAULTS.withConsistency(Consistency.LAST_WRITE_WINS);

  record OldOrder(long id, long cents, long discount) {}

  record NewOrder(long id, long discount) {}

  record RetypedOrder(long id, String discount) {}

  private LocalCluster cluster;
  private KvNode ada;
  private KvNode bob;
  private KvClient client;

  @BeforeAll
  void start(@TempDir Path directory) {
    cluster =
        LocalCluster.onDisk(
            directory, builder -> builder.maxClockSkew(Duration.ofDays(1)), "ada", "bob", "cyd");
    List<KvNode> nodes = cluster.startAll();
    ada = nodes.get(0);
    bob = nodes.get(1);
    client = cluster.connect();
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @ParameterizedTest
  @EnumSource
  void everyProcessReadsWhatAnyOtherWrites(BucketStorage storage) {
    BucketOptions options = DEFAULTS.withStorage(storage);
    Bucket<String, byte[]> writer =
        ada.bucket("any " + storage, String.class, byte[].class, options);
    Bucket<String, byte[]> reader = client.bucket("any " + storage, String.class, byte[].class);
    byte[] large = new byte[300_000];

    writer.put("k", large);
    large[0] = 1; // The caller still owns its array.
    assertThat(reader.get("k")).hasSize(300_000).containsOnly(0);
    reader.putAsync("k", new byte[0]).join();
    assertThat(writer.getAsync("k").join()).isEmpty();
    reader.delete("k");
    assertThat(writer.get("k")).isNull();
    assertThat(writer.explain("k").toString()).contains("by a client, a tombstone");
  }

  @Test
  void clearEmptiesABucketOfSeveralPagesAndLeavesItUsable() {
    BucketOptions options = DEFAULTS.withStorage(BucketStorage.MEMORY);
    Bucket<Integer, String> bucket = ada.bucket("cleared", Integer.class, String.class, options);
    Map<Integer, String> entries = new HashMap<>();
    IntStream.range(0, 600).forEach(key -> entries.put(key, "value"));
    bucket.putAll(entries);

    client.bucket("cleared", Integer.class, String.class).clear();

    assertThat(bucket.entries()).isEmpty();
    bucket.put(1, "again");
    assertThat(bucket.getOrDefault(1, "none")).isEqualTo("again");
  }

  @Test
  void clearDeletesAllSiblings() {
    SiblingBucket<String, String> carts =
        ada.siblingBucket("cleared carts", String.class, String.class);
    carts.put("ann", "tea", carts.emptyContext("ann"));
    carts.put("ann", "milk", carts.emptyContext("ann"));
    assertThat(carts.containsKey("ann")).isTrue();

    carts.clear();

    assertThat(carts.containsKey("ann")).isFalse();
  }

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void scanReturnsEachEntryOnceAndResumesInAnotherProcess(BucketStorage storage) {
    String name = "scanned " + storage;
    Bucket<Integer, String> bucket =
        ada.bucket(name, Integer.class, String.class, DEFAULTS.withStorage(storage));
    Map<Integer, String> entries = new HashMap<>();
    IntStream.range(0, 1_500)
        .forEach(key -> entries.put(key, key < 30 ? "x".repeat(100_000) : "v" + key));
    bucket.putAll(entries);
    bucket.delete(77);
    entries.remove(77);

    Page<Integer, String> page = bucket.scan("");
    List<Map.Entry<Integer, String>> found = new ArrayList<>(page.entries());
    while (page.next().isPresent()) {
      page = client.bucket(name, Integer.class, String.class).scan(page.next().get());
      found.addAll(page.entries());
    }

    assertThat(found.size()).isEqualTo(entries.size());
    assertThat(Set.copyOf(found).equals(entries.entrySet())).isTrue();
    assertThat(bucket.size()).isEqualTo(entries.size());
    assertThat(bucket.entries().stream().count()).isEqualTo(entries.size());
    assertThat(bucket.getAll(List.of(78, 77, 76)))
        .containsExactly(Map.entry(78, "v78"), Map.entry(76, "v76"));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> bucket.scan("page two"))
        .withMessageContaining("cursor");
    assertThatIllegalArgumentException().isThrownBy(() -> bucket.scan("9999"));
  }

  @Test
  void valuesExpireByTheirOwnOrTheBucketsTimeToLive() {
    AtomicLong clockOffset = new AtomicLong();
    InstantSource clock = () -> Instant.now().plusMillis(clockOffset.get());
    try (LocalCluster single = new LocalCluster(builder -> builder.clock(clock), "ada")) {
      Bucket<String, String> bucket =
          single
              .start("ada")
              .bucket(
                  "expiring",
                  String.class,
                  String.class,
                  DEFAULTS.withTimeToLive(Duration.ofHours(1)));
      Instant before = clock.instant();
      bucket.put("usual", "v");
      bucket.putAsync("longer", "v", Duration.ofHours(3)).join();
      bucket.put("longest", "v", Duration.ofSeconds(Long.MAX_VALUE));

      Instant after = clock.instant();
      clockOffset.addAndGet(Duration.ofHours(2).toMillis());

      assertThat(bucket.get("usual")).isNull();
      assertThat(bucket.expiresAt("longer").orElseThrow().minus(Duration.ofHours(3)))
          .isBetween(before.minusSeconds(60), after.plusSeconds(60));
      assertThat(List.of("usual", "longest", "absent"))
          .allMatch(key -> bucket.expiresAt(key).isEmpty());
      assertThat(bucket.explain("usual").toString()).contains("no value");
      assertThat(bucket.entries().stream().map(Map.Entry::getKey))
          .containsExactlyInAnyOrder("longer", "longest");
      assertThat(bucket.size()).isEqualTo(2);
    }
  }

  @Test
  void lastWriteWinsWithAnyQuorums() {
    Bucket<String, String> bucket =
        ada.bucket("timestamped", String.class, String.class, TIMESTAMPED);

    bucket.withQuorums(1, 1).put("k", "first");
    bucket.withQuorums(1, 3).put("k", "second");

    assertThat(bucket.withQuorums(1, 1).get("k")).isEqualTo("second");
    assertThat(bucket.explain("k").toString()).contains("Z+", "by ada");
    assertThat(bucket).hasToString("Bucket[timestamped, LAST_WRITE_WINS]");
  }

  @Test
  void linearizableBucketRejectsQuorumsThatNeedNotIntersect() {
    Bucket<String, String> bucket = ada.bucket("strict", String.class, String.class);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> bucket.withQuorums(1, 3))
        .withMessageContaining("need not intersect");
    assertThatIllegalArgumentException().isThrownBy(() -> bucket.withQuorums(2, 4));
    assertThatIllegalArgumentException()
        .isThrownBy(
            () -> ada.bucket("loose", String.class, String.class, DEFAULTS.withWriteQuorum(1)));
    assertThat(ada.status().buckets()).doesNotContain("loose");
  }

  @Test
  void changedQuorumAppliesToTheOldData() {
    ada.bucket("users", Integer.class, String.class).put(1, "eve");

    assertThat(
            bob.bucket(
                    "users",
                    Integer.class,
                    String.class,
                    DEFAULTS.withWriteQuorum(3).withReadQuorum(3))
                .get(1))
        .isEqualTo("eve");
  }

  @Test
  void conflictingBucketDefinitionIsRejected() {
    ada.bucket("fixed", String.class, String.class).put("k", "v");

    Map<String, ThrowingCallable> changes =
        Map.of(
            "consistency LINEARIZABLE, not LAST_WRITE_WINS",
                () -> ada.bucket("fixed", String.class, String.class, TIMESTAMPED),
            "not SIBLINGS", () -> ada.siblingBucket("fixed", String.class, String.class),
            "storage SYNC, not MEMORY",
                () ->
                    ada.bucket(
                        "fixed",
                        String.class,
                        String.class,
                        DEFAULTS.withStorage(BucketStorage.MEMORY)),
            "replication factor 3, not 2",
                () -> ada.bucket("fixed", String.class, String.class, DEFAULTS.withReplicas(2)),
            "keys of java.lang.String", () -> ada.bucket("fixed", Long.class, String.class),
            "values of java.lang.String", () -> ada.bucket("fixed", String.class, byte[].class),
            "there are 3 nodes",
                () ->
                    ada.bucket("many", String.class, String.class, DEFAULTS.withReplicas(4))
                        .get("k"));
    changes.forEach((message, change) ->
        assertThatThrownBy(change)
            .isExactlyInstanceOf(KvException.class)
            .hasMessageContaining(message));
  }

  @Test
  void valueOfAnotherReleaseIsMatchedByNameOrRejected() {
    ada.bucket("orders", String.class, OldOrder.class).put("eve", new OldOrder(1, 9_900, 5));

    assertThat(bob.bucket("orders", String.class, NewOrder.class).get("eve"))
        .isEqualTo(new NewOrder(1, 5));
    assertThatThrownBy(() -> bob.bucket("orders", String.class, RetypedOrder.class).get("eve"))
        .isInstanceOf(KvException.class)
        .hasMessageContaining("discount");
  }

  @Test
  void keyOfAnotherStructureIsRejected() {
    ada.bucket("by order", OldOrder.class, String.class).put(new OldOrder(1, 2, 3), "v");

    assertThatThrownBy(() -> ada.bucket("by order", NewOrder.class, String.class))
        .hasMessageContaining("other components");
  }

  record Tagged(List<Map<String, Integer>> tags) {}

  record Named(String name) {}

  @Test
  void keysWithoutACanonicalEncodingAreRejected() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ada.bucket("tagged", Tagged.class, String.class))
        .withMessageContaining("contains a Map");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ada.bucket("n\ud83d", String.class, String.class));
    Bucket<Named, String> named = ada.bucket("named", Named.class, String.class);

    named.put(new Named("a?\ud83d\ude00"), "\ud83d\ude00");

    assertThatExceptionOfType(CodecException.class)
        .isThrownBy(() -> named.put(new Named("a\ud83d"), "v"))
        .withMessageContaining("surrogate");
    assertThatExceptionOfType(CodecException.class)
        .isThrownBy(() -> named.put(new Named("a"), "\ude00v"));
  }

  record Loose(Collection<String> tags) {}

  record Bounded(List<? extends Set<String>> tags) {}

  /** With these types, equal keys could have different bytes. */
  @Test
  void keysThatCanHideASetAreRejected() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ada.bucket("loose", Loose.class, String.class))
        .withMessageContaining("Collection");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ada.bucket("bounded", Bounded.class, String.class))
        .withMessageContaining("contains a Set");
  }

  /** With a codec like Jackson's, a new component in a key would make all keys look absent. */
  @Test
  void structuredKeyNeedsACodecThatDescribesIt() {
    DataType<Named> records = DataType.of(Named.class).with(new UndescribedCodec());
    DataType<String> strings = DataType.of(String.class).with(new UndescribedCodec());

    assertThatIllegalArgumentException()
        .isThrownBy(() -> ada.bucket("undescribed", records, strings, DEFAULTS))
        .withMessageContaining("does not describe the key type");

    Bucket<String, Named> bucket = ada.bucket("undescribed", strings, records, DEFAULTS);
    bucket.put("k", new Named("v"));
    assertThat(bucket.get("k")).isEqualTo(new Named("v"));
  }

  private static final class UndescribedCodec implements Codec {
    @Override
    public int id() {
      return 100;
    }

    @Override
    public Format<Object> format(Type type) {
      Format<Object> compact = CompactCodec.ofDefaults().format(type);
      return new Format<>() {
        @Override
        public void write(@Nullable Object value, ByteOutput out) {
          compact.write(value, out);
        }

        @Override
        public @Nullable Object read(ByteInput in) {
          return compact.read(in);
        }
      };
    }

    @Override
    public Format<@Nullable Object[]> parameters(List<NamedType> parameters) {
      throw new UnsupportedOperationException();
    }
  }

  @Test
  void genericTypesAndOtherCodecsAreStored() {
    DataType<List<NewOrder>> orders = new DataType<>() {};
    DataType<String> strings = DataType.of(String.class).with(CompactCodec.ofDefaults());

    ada.bucket("lists", strings, orders, DEFAULTS).put("eve", List.of(new NewOrder(1, 5)));

    assertThat(client.bucket("lists", strings, orders, DEFAULTS).get("eve"))
        .containsExactly(new NewOrder(1, 5));
    assertThat(orders.toString()).contains("List");
  }

  @Test
  void droppedBucketInvalidatesOldHandlesAndReopensEmpty() {
    Bucket<String, String> bucket = client.bucket("dropped", String.class, String.class);
    bucket.put("k", "v");

    bucket.drop();

    assertThatThrownBy(() -> bucket.get("k")).hasMessageContaining("was dropped");
    Bucket<String, String> again = client.bucket("dropped", String.class, String.class);
    assertThat(again.get("k")).isNull();
    again.put("k", "new");
    bucket.drop(); // must not hit its successor
    assertThat(again.get("k")).isEqualTo("new");
  }

  @Test
  void contextRoundTripsAsAStringAndIsValidOnlyForItsKey() {
    SiblingBucket<String, String> notes = ada.siblingBucket("notes", String.class, String.class);
    notes.put("k", "one", notes.emptyContext("k"));
    notes.putAsync("k", "two", notes.emptyContext("k")).join();
    Context context = notes.getAsync("k").join().context();
    String token = context.token();

    client
        .siblingBucket("notes", String.class, String.class)
        .withQuorums(3, 3)
        .put("k", "both", Context.parse(token));

    assertThat(Context.parse(token))
        .isEqualTo(context)
        .hasSameHashCodeAs(context)
        .hasToString(token);
    assertThat(notes.entries().stream().map(entry -> entry.getValue().values()))
        .containsExactly(List.of("both"));
    assertThat(notes.explain("k").toString()).contains("1 siblings");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> notes.put("other", "v", context))
        .withMessageContaining("another key");
    for (String broken : List.of("", "?", token.substring(0, 30), token + "AA", "AQ" + token)) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> Context.parse(broken))
          .withMessageContaining("not the token");
    }
    notes.delete("k", notes.get("k").context());
    assertThat(notes.size()).isZero();
  }

  @Test
  void contextOfADroppedBucketReplacesNothingInItsSuccessor() {
    SiblingBucket<String, String> first = ada.siblingBucket("renewed", String.class, String.class);
    first.merge("k", values -> "old");
    Context context = first.get("k").context();
    first.drop();
    SiblingBucket<String, String> second = ada.siblingBucket("renewed", String.class, String.class);
    second.merge("k", values -> "new");

    second.deleteAsync("k", context).join();

    assertThat(second.get("k").values()).containsExactly("new");
  }

  @Test
  void siblingsOfAKeyHaveASizeLimit() {
    SiblingBucket<String, byte[]> bucket =
        ada.siblingBucket(
            "crowded",
            String.class,
            byte[].class,
            DEFAULTS.withStorage(BucketStorage.MEMORY).withReplicas(1));
    byte[] value = new byte[6 << 20];
    bucket.put("k", value, bucket.emptyContext("k"));
    bucket.put("k", value, bucket.emptyContext("k"));

    assertThatThrownBy(() -> bucket.put("k", value, bucket.emptyContext("k")))
        .hasMessageContaining("size limit");
    // Concurrent writes can exceed what a client may write, so it must be able to read and merge
    // them.
    SiblingBucket<String, byte[]> outside =
        client.siblingBucket("crowded", String.class, byte[].class);
    assertThatThrownBy(() -> outside.put("k", new byte[1], outside.emptyContext("k")))
        .hasMessageContaining("1 MB for a client");
    assertThat(outside.entries().stream().count()).isOne();
    assertThat(outside.merge("k", siblings -> new byte[siblings.size()])).hasSize(2);
    bucket.drop();
  }

  @Test
  void asynchronousCallsFailTheirFutureAndNeverThrow() {
    Bucket<String, byte[]> bucket = client.bucket("misused", String.class, byte[].class);

    assertThat(bucket.getAsync(null)).isCompletedExceptionally();
    assertThat(bucket.putAsync("k", null)).isCompletedExceptionally();
    assertThat(bucket.putAsync("k", new byte[1_000_001])).isCompletedExceptionally();
    assertThat(bucket.putAsync("k", new byte[1], Duration.ZERO)).isCompletedExceptionally();
    assertThat(bucket.deleteAsync("k".repeat(40_000))).isCompletedExceptionally();
  }

  @Test
  void callsEndAlthoughCallbacksWaitForOtherCalls() {
    Bucket<String, String> names = ada.bucket("names", String.class, String.class);
    names.putAll(Map.of("alias", "eve", "eve", "Eve"));
    CountDownLatch never = new CountDownLatch(1);

    List<CompletableFuture<String>> nested =
        Stream.generate(() ->
                names
                    .getAsync("alias")
                    .thenApply(key -> names.getAsync(key).join() + names.get(key)))
            .limit(10)
            .toList();
    CompletableFuture<?> stuck = new CompletableFuture<>();
    Thread caller = Thread.currentThread();
    while (!stuck.isDone()) {
      Runnable blockOnce =
          () -> {
            if (Thread.currentThread() != caller && stuck.complete(null)) {
              assertThatCode(never::await).doesNotThrowAnyException();
            }
          };
      CompletableFuture<?> attempt = names.getAsync("alias").thenRun(blockOnce);
      names.get("alias");
      // One at a time, because calls that queue behind blocked callbacks count toward maxCalls.
      assertThat(CompletableFuture.anyOf(attempt, stuck)).succeedsWithin(LocalCluster.PATIENCE);
    }

    assertThat(nested)
        .allSatisfy(
            call -> assertThat(call).succeedsWithin(LocalCluster.PATIENCE).isEqualTo("EveEve"));
    assertThat(names.getAsync("eve")).succeedsWithin(LocalCluster.PATIENCE);
    never.countDown();
  }

  @Test
  void clientScansTheLargestEntryThatItCanWrite() {
    Bucket<byte[], byte[]> bucket = client.bucket("largest entry", byte[].class, byte[].class);

    bucket.put(new byte[32_768], new byte[1_000_000]);

    assertThat(bucket.entries().stream().count()).isOne();
    bucket.drop();
  }
}
