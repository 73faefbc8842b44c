package io.ashlar.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.kv.generated.Scripts;
import io.ashlar.network.Cluster;
import io.ashlar.network.codec.Default;
import io.ashlar.testkit.process.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The rules of single calls. {@code ConditionalEpisodes} has those under contention and faults. */
class ConditionalBucketTest {
  private static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();

  record Tags(Set<String> names) {}

  @SuppressWarnings("ArrayRecordComponent") // so that it has no equals by content
  record Login(byte[] hash) {}

  @SuppressWarnings("ArrayRecordComponent")
  record LockableLogin(byte[] hash, @Default boolean isLocked) {}

  private static final KvNode NODE =
      KvNode.builder(Cluster.of("ada", "ada=localhost:" + FreePorts.next()))
          .partitions(2)
          .timeout(Duration.ofMinutes(1))
          .build();

  private final ConditionalBucket<String, String> texts =
      NODE.conditionalBucket("texts", String.class, String.class);

  @AfterAll
  static void close() {
    NODE.close();
  }

  @Test
  void equalValuesMatchEvenIfTheirBytesDiffer() {
    ConditionalBucket<String, Tags> tags = NODE.conditionalBucket("tags", String.class, Tags.class);
    tags.put("post", new Tags(new LinkedHashSet<>(List.of("a", "b"))));

    assertThat(tags.compareAndDelete("post", new Tags(Set.of("a")))).isFalse();
    assertThat(tags.compareAndDelete("post", new Tags(new LinkedHashSet<>(List.of("b", "a")))))
        .isTrue();
  }

  @Test
  void functionMayChangeTheArrayThatItReceives() {
    ConditionalBucket<String, byte[]> arrays =
        NODE.conditionalBucket("arrays", String.class, byte[].class);
    arrays.put("key", new byte[] {1});

    arrays.update(
        "key",
        array -> {
          array[0]++;
          return array;
        });

    assertThat(arrays.compareAndSet("key", new byte[] {2}, new byte[0])).isTrue();
    assertThat(arrays.putIfAbsent("key", new byte[1])).as("over an empty array").isFalse();
  }

  @Test
  void functionThatThrowsWritesNothingAndNullDeletes() {
    texts.put("key", "value");
    RuntimeException failure = new IllegalStateException("no");

    assertThatThrownBy(() ->
            texts.update(
                "key",
                old -> {
                  throw failure;
                }))
        .isSameAs(failure);

    assertThat(texts.get("key")).isEqualTo("value");
    assertThat(texts.update("key", old -> null)).isNull();
    assertThat(texts.get("key")).isNull();
  }

  @Test
  void asynchronousCallsFailTheirFutureInsteadOfThrowing() {
    assertThat(
            List.of(
                texts.putIfAbsentAsync("key", null),
                texts.compareAndSetAsync("key", "value", null),
                texts.compareAndDeleteAsync("key", null),
                texts.updateAsync(null, old -> old)))
        .allMatch(CompletableFuture::isCompletedExceptionally);
  }

  @Test
  void quorumsAndOtherKindsOfBucketAreRejected() {
    texts.get("key");
    BucketOptions quorum = BucketOptions.ofDefaults().withWriteQuorum(3);
    BucketOptions timestamps =
        BucketOptions.ofDefaults().withConsistency(Consistency.LAST_WRITE_WINS);

    assertThatThrownBy(() -> texts.withQuorums(2, 2))
        .hasMessageContaining("always uses majorities");
    assertThatThrownBy(() -> NODE.conditionalBucket("new", String.class, String.class, quorum))
        .hasMessageContaining("always uses majorities");
    assertThatThrownBy(() -> NODE.conditionalBucket("new", String.class, String.class, timestamps))
        .hasMessageContaining("always linearizable");
    assertThatThrownBy(() -> NODE.bucket("texts", String.class, String.class))
        .hasMessageContaining("CONDITIONAL");
  }

  @Test
  void conditionalWriteUsesTheTimeToLiveAndAnExpiredValueIsAbsent() {
    Scripts.run(
        BucketStorage.MEMORY,
        script -> {
          BucketOptions options = BucketOptions.ofDefaults().withTimeToLive(Duration.ofSeconds(2));
          ConditionalBucket<String, String> codes =
              script.nodes.callBlocking(
                  "n0",
                  store -> store.conditionalBucket("codes", String.class, String.class, options));
          assertThat(script.<Boolean>call("n0", at -> codes.putIfAbsentAsync("eve", "1"))).isTrue();
          script.runFor(1_900);
          assertThat(script.<Boolean>call("n0", at -> codes.putIfAbsentAsync("eve", "2")))
              .isFalse();

          script.runFor(120);

          assertThat(script.<Boolean>call("n0", at -> codes.compareAndDeleteAsync("eve", "1")))
              .isFalse();
          assertThat(script.<Boolean>call("n0", at -> codes.putIfAbsentAsync("eve", "3"))).isTrue();
        });
  }

  /** Fails if the usual retry loop never ends after an upgrade. */
  @Test
  void valueThatWasJustReadMatchesAfterItsTypeHasChanged() {
    ConditionalBucket<String, Login> before =
        NODE.conditionalBucket("logins", String.class, Login.class);
    before.put("ann", new Login(new byte[] {1}));
    ConditionalBucket<String, LockableLogin> after =
        NODE.conditionalBucket("logins", String.class, LockableLogin.class);
    LockableLogin locked = new LockableLogin(new byte[] {1}, true);

    assertThat(after.compareAndDelete("ann", locked)).isFalse();
    assertThat(after.compareAndSet("ann", after.get("ann"), locked)).isTrue();
    assertThat(before.compareAndDelete("ann", before.get("ann"))).isTrue();
  }

  /**
   * Fails if an update drops the expiry, because counting attempts would then make a login code
   * permanent.
   */
  @Test
  void updateKeepsAnExpiryAndOtherWritesReplaceIt() {
    Scripts.run(
        BucketStorage.MEMORY,
        script -> {
          ConditionalBucket<String, String> codes = script.nodes.incarnation("n0").conditional();
          Supplier<List<String>> keys =
              () ->
                  script.nodes.callBlocking(
                      "n0", store -> codes.entries().stream().map(Map.Entry::getKey).toList());
          Duration brief = Duration.ofSeconds(2);
          Duration longer = Duration.ofSeconds(5);
          BucketOptions options = BucketOptions.ofDefaults().withTimeToLive(longer);
          script.call("n0", at -> codes.putIfAbsentAsync("async", "0", brief));
          script.call("n0", at -> codes.compareAndSetAsync("async", "0", "1", longer));
          script.nodes.callBlocking(
              "n0",
              store -> {
                ConditionalBucket<String, String> expiring =
                    store.conditionalBucket("conditional", String.class, String.class, options);
                List.of("updated", "replaced", "renewed", "raced")
                    .forEach(key -> codes.putIfAbsent(key, "0", brief));
                codes.update("updated", old -> "1");
                expiring.update("updated", old -> "2");
                codes.compareAndSet("replaced", "0", "1", FOREVER);
                codes.compareAndSet("renewed", "0", "1", longer);
                codes.update(
                    "raced",
                    old -> {
                      codes.put(
                          "raced", old, longer); // The value stays, so the update has no conflict.
                      return "1";
                    });
                codes.put("was permanent", "0", FOREVER);
                expiring.update("was permanent", old -> "1");
                return expiring.update("new", old -> "1");
              });
          assertThat(script.<String>call("n0", at -> codes.getAsync("updated"))).isEqualTo("2");

          script.runFor(3_000);
          assertThat(keys.get())
              .containsOnly("async", "replaced", "renewed", "raced", "was permanent", "new");
          script.runFor(3_000);
          assertThat(keys.get()).containsOnly("replaced");
        });
  }

  @Test
  void bucketWithATimeToLiveRejectsValuesThatStateNoExpiryAlsoAfterARestore(@TempDir Path folder) {
    try (LocalCluster cluster = new LocalCluster(builder -> builder, "ada")) {
      KvNode node = cluster.start("ada");
      BucketOptions hour = BucketOptions.ofDefaults().withTimeToLive(Duration.ofHours(1));
      node.bucket("plain", String.class, String.class, hour).put("kept", "0", FOREVER);
      node.conditionalBucket("codes", String.class, String.class).put("kept", "0");
      node.conditionalBucket("codes", String.class, String.class, hour).put("expiring", "0");
      node.backup(folder.resolve("backup"));
      List.of("plain", "codes").forEach(node::dropBucket);
      assertThat(node.restore(folder.resolve("backup"))).isEqualTo(3);
      Bucket<String, String> plain = node.bucket("plain", String.class, String.class);
      ConditionalBucket<String, String> codes =
          node.conditionalBucket("codes", String.class, String.class);

      List<ThrowingCallable> unstated =
          List.of(
              () -> plain.put("new", "1"),
              () -> plain.putAll(Map.of("new", "1")),
              () -> codes.put("expiring", "1"),
              () -> codes.putIfAbsent("new", "1"),
              () -> codes.compareAndSet("expiring", "0", "1"),
              () -> codes.update("new", old -> "1"),
              () -> codes.update("kept", old -> "1"));
      for (ThrowingCallable write : unstated) {
        assertThatThrownBy(write)
            .isInstanceOf(KvException.class)
            .hasMessageContaining("withTimeToLive");
      }

      assertThat(codes.update("expiring", old -> old + "1")).isEqualTo("01");
      assertThat(codes.update("kept", old -> null)).isNull();
      assertThat(codes.compareAndDelete("expiring", "01")).isTrue();
      plain.delete("kept");
      node.bucket("plain", String.class, String.class, hour.withTimeToLive(FOREVER))
          .put("new", "1");
      assertThat(plain.size() + codes.size()).isOne();
    }
  }
}
