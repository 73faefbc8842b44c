package io.ashlar.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.FailureKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The interfaces as an application's tests use them, and what the exceptions say to a guard. */
class FakeBucketsTest {
  @Test
  void fakeBucketNeedsThreeMethods() {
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
        };

    fake.withQuorums(1, 1).putAsync("k", "v").join();
    assertThat(fake.getAsync("k")).isCompletedWithValue("v");
    fake.deleteAsync("k").join();

    assertThat(map).isEmpty();
    assertThatThrownBy(() -> fake.explain("k")).hasMessageContaining("no replicas");
  }

  @Test
  void fakeSiblingBucketNeedsThreeMethods() {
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
        };

    fake.withQuorums(1, 1).putAsync("k", "v", fake.emptyContext("k")).join();
    fake.deleteAsync("k", fake.getAsync("k").join().context()).join();

    assertThat(fake.merge("k", List::toString)).isEqualTo("[]");
    assertThatThrownBy(() -> fake.explain("k")).hasMessageContaining("no replicas");
  }

  @Test
  void exceptionsSayWhetherToRetryAndWhetherTheCallHadAnEffect() {
    assertThat(FailureKind.of(new NotEnoughReplicasException(2, 1, "")))
        .isEqualTo(FailureKind.UNAVAILABLE);
    assertThat(FailureKind.of(new ClockSkewException(""))).isEqualTo(FailureKind.UNAVAILABLE);
    assertThat(FailureKind.of(new UnknownWriteOutcomeException(1, 2, "")))
        .isEqualTo(FailureKind.UNCERTAIN);
    assertThat(FailureKind.of(new OverloadedException("ada", Duration.ZERO, "")))
        .isEqualTo(FailureKind.REJECTED);
    assertThat(FailureKind.of(new KvException(""))).isEqualTo(FailureKind.REJECTED);
  }
}
