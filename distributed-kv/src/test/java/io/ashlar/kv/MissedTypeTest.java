package io.ashlar.kv;

import static io.ashlar.kv.generated.SimulatedNodes.CLIENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.kv.generated.Scripts;
import io.ashlar.network.codec.Default;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A process that has not learned of a newer type yet does not erase that type's data either. */
class MissedTypeTest {
  private static final String NAME = "payments";
  private static final String KEY = "ann";
  private static final int LAG_MILLIS = 150;
  private static final Older REPLACEMENT = new Older(2);
  private static final Newer WITH_FEE = new Newer(1, 5);

  record Older(long cents) {}

  record Newer(long cents, @Default long fee) {}

  enum Write {
    PUT,
    PUT_ASYNC,
    PUT_ALL,
    CONDITIONAL_PUT,
    CONDITIONAL_PUT_ASYNC;

    <V> Bucket<String, V> open(KvStore store, Class<V> type) {
      return this == CONDITIONAL_PUT || this == CONDITIONAL_PUT_ASYNC
          ? store.conditionalBucket(NAME, String.class, type)
          : store.bucket(NAME, String.class, type);
    }
  }

  private final Scripts script = Scripts.form(BucketStorage.MEMORY, Scripts.PARTITIONS);

  @BeforeEach
  void startClient() {
    script.nodes.add(CLIENT, script.nodes.founders);
    script.runFor(1_000);
  }

  @AfterEach
  void release() {
    script.nodes.release();
  }

  @ParameterizedTest
  @EnumSource
  void writeThatWouldEraseAFieldFailsWithoutEffect(Write write) {
    Bucket<String, Older> older = openInClient(write);
    Bucket<String, Newer> newer = write.open(store("n0"), Newer.class);
    unnoticedByClient(() -> await("n0", newer, bucket -> bucket.putAsync(KEY, WITH_FEE)));

    assertThatThrownBy(() -> replace(write, older)).hasMessageContaining("erase fee");

    assertThat(read(newer)).isEqualTo(WITH_FEE);
  }

  @ParameterizedTest
  @EnumSource
  void writeThatErasesNothingSucceeds(Write write) {
    Bucket<String, Older> older = openInClient(write);
    Bucket<String, Newer> newer = write.open(store("n0"), Newer.class);
    unnoticedByClient(() -> await("n0", newer, bucket -> bucket.putAsync(KEY, new Newer(1, 0))));

    replace(write, older);

    assertThat(read(newer)).isEqualTo(new Newer(2, 0));
  }

  /** The node forwards the write to itself, where nothing shows yet that its epoch is over. */
  @Test
  void proposerThatWasPausedIsCheckedToo() {
    List<String> keys = IntStream.range(0, 20).mapToObj(i -> "key " + i).toList();
    Bucket<String, Older> older = Write.CONDITIONAL_PUT.open(store("n2"), Older.class);
    await("n2", older, bucket -> bucket.getAsync(KEY));
    script.simulation.node("n2").pause();
    List<CompletableFuture<Void>> puts =
        keys.stream()
            .map(key -> script.nodes.begin("n2", _ -> older.putAsync(key, REPLACEMENT)))
            .toList();
    script.runFor(1_500);
    Bucket<String, Newer> newer = Write.CONDITIONAL_PUT.open(store("n0"), Newer.class);
    keys.forEach(key -> await("n0", newer, bucket -> bucket.putAsync(key, WITH_FEE)));

    script.simulation.node("n2").resume();
    script.runFor(5_000);

    assertThat(puts)
        .allSatisfy(put -> assertThatThrownBy(put::join).hasMessageContaining("erase fee"));
  }

  /** The context reaches the older release through a browser, and not through a read of its own. */
  @Test
  void siblingWriteIsCheckedToo() {
    SiblingBucket<String, Older> older =
        store(CLIENT).siblingBucket(NAME, String.class, Older.class);
    await(CLIENT, older, bucket -> bucket.getAsync(KEY));
    SiblingBucket<String, Newer> newer = store("n0").siblingBucket(NAME, String.class, Newer.class);
    unnoticedByClient(() ->
        await("n0", newer, bucket -> bucket.putAsync(KEY, WITH_FEE, bucket.emptyContext(KEY))));
    Context context = await("n0", newer, bucket -> bucket.getAsync(KEY)).context();

    assertThatThrownBy(
            () -> await(CLIENT, older, bucket -> bucket.putAsync(KEY, REPLACEMENT, context)))
        .hasMessageContaining("erase fee");

    assertThat(await("n0", newer, bucket -> bucket.getAsync(KEY)).values())
        .isEqualTo(List.of(WITH_FEE));
  }

  private Bucket<String, Older> openInClient(Write write) {
    Bucket<String, Older> bucket = write.open(store(CLIENT), Older.class);
    await(CLIENT, bucket, open -> open.getAsync(KEY));
    return bucket;
  }

  /** Takes a step while everything that the nodes send to the client is late. */
  private void unnoticedByClient(Runnable step) {
    for (String node : script.nodes.founders) {
      script.simulation.network().conditions(node, CLIENT, Scripts.delay(LAG_MILLIS));
    }
    step.run();
    assertThat(store(CLIENT).runtime.topology().bucket(NAME).values()).hasSize(1);
  }

  private void replace(Write write, Bucket<String, Older> older) {
    switch (write) {
      case PUT, CONDITIONAL_PUT -> callInClient(_ -> older.put(KEY, REPLACEMENT));
      case PUT_ALL -> callInClient(_ -> older.putAll(Map.of(KEY, REPLACEMENT)));
      case PUT_ASYNC, CONDITIONAL_PUT_ASYNC ->
          await(CLIENT, older, bucket -> bucket.putAsync(KEY, REPLACEMENT));
    }
  }

  private void callInClient(Consumer<KvStore> call) {
    script.nodes.callBlocking(
        CLIENT,
        store -> {
          call.accept(store);
          return store;
        });
  }

  private Newer read(Bucket<String, Newer> newer) {
    return await("n0", newer, bucket -> bucket.getAsync(KEY));
  }

  private <B, T> T await(String process, B bucket, Function<B, CompletableFuture<T>> call) {
    return script.call(process, _ -> call.apply(bucket));
  }

  private KvStore store(String process) {
    return script.nodes.incarnation(process).store();
  }
}
