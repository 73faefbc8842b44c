package io.ashlar.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.kv.coordinator.KeyContext;
import io.ashlar.kv.version.SiblingSet;
import io.ashlar.resilience.FailureKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The interfaces as an application's tests use them, and what the exceptions say to a guard. */
class DefaultMethodsTest {
  @Test
  void fakeBucketNeedsOnlyTheBasicBlockingMethods() {
    Map<String, String> map = new HashMap<>();
    Bucket<String, String> fake =
        new Bucket<>() {
          @Override
          public String get(String key) {
            return map.get(key);
          }

          @Override
          public void put(String key, String value) {
            map.put(key, value);
          }

          @Override
          public void delete(String key) {
            map.remove(key);
          }

          @Override
          public void put(String key, String value, Duration timeToLive) {
            throw new UnsupportedOperationException();
          }

          @Override
          public Page<String, String> scan(String cursor) {
            return new Page<>(List.copyOf(Map.copyOf(map).entrySet()), Optional.empty());
          }

          @Override
          public void drop() {
            throw new UnsupportedOperationException();
          }

          @Override
          public Explanation explain(String key) {
            throw new UnsupportedOperationException();
          }
        };

    fake.withQuorums(1, 1).putAsync("k", "v").join();
    assertThat(fake.getAsync("k")).isCompletedWithValue("v");
    assertThatThrownBy(() -> fake.expiresAt("k")).isInstanceOf(UnsupportedOperationException.class);
    fake.deleteAsync("k").join();

    assertThat(map).isEmpty();

    fake.putAll(Map.of("a", "1", "b", "2"));
    assertThat(fake.size()).isEqualTo(2);
    Map<String, String> copy = new HashMap<>();
    fake.forEach(copy::put);
    assertThat(copy).isEqualTo(map);
    fake.clear();
    assertThat(map).isEmpty();
  }

  @Test
  void fakeSiblingBucketNeedsOnlyTheBasicBlockingMethods() {
    List<String> values = new ArrayList<>();
    SiblingBucket<String, String> fake =
        new SiblingBucket<>() {
          @Override
          public Versions<String> get(String key) {
            return new Versions<>(values, emptyContext(key));
          }

          @Override
          public void put(String key, String value, Context context) {
            values.add(value);
          }

          @Override
          public void delete(String key, Context context) {
            values.clear();
          }

          @Override
          public Context emptyContext(String key) {
            return Context.parse(
                KeyContext.of("fake", new byte[0], null, SiblingSet.EMPTY).token());
          }

          @Override
          public Page<String, Versions<String>> scan(String cursor) {
            return new Page<>(List.of(Map.entry("k", get("k"))), Optional.empty());
          }

          @Override
          public void drop() {
            throw new UnsupportedOperationException();
          }

          @Override
          public Explanation explain(String key) {
            throw new UnsupportedOperationException();
          }
        };

    fake.withQuorums(1, 1).putAsync("k", "v", fake.emptyContext("k")).join();
    fake.deleteAsync("k", fake.getAsync("k").join().context()).join();

    assertThat(fake.merge("k", List::toString)).isEqualTo("[]");
    fake.forEach((key, versions) -> assertThat(versions.values()).containsExactly("[]"));
    assertThat(fake.containsKey("k")).isTrue();
    fake.clear();
    assertThat(fake.containsKey("k")).isFalse();
  }

  @Test
  void exceptionsSayWhetherToRetryAndWhetherTheCallHadAnEffect() {
    assertThat(FailureKind.of(new NotEnoughReplicasException(2, 1, "")))
        .isEqualTo(FailureKind.UNAVAILABLE);
    assertThat(FailureKind.of(new ClockSkewException(""))).isEqualTo(FailureKind.UNAVAILABLE);
    assertThat(FailureKind.of(new UnknownOutcomeException(1, 2, "")))
        .isEqualTo(FailureKind.UNCERTAIN);
    assertThat(FailureKind.of(new OverloadedException("ada", Duration.ZERO, "")))
        .isEqualTo(FailureKind.REJECTED);
    assertThat(FailureKind.of(new KvException(""))).isEqualTo(FailureKind.REJECTED);
  }
}
