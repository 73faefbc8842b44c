package io.ashlar.cache.redis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.cache.Cache;
import java.io.IOException;
import java.util.Locale;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class CodecFailureTest {
  private final MapStore remote = new MapStore();
  private String failingMethod = "";
  private final TieredCache<String, String> cache =
      new TieredCacheBuilder<>(Cache.builder(), remote, new CarelessCodec())
          .maxLocalBytes(1_000)
          .build();

  /**
   * Ignores the case of keys, and throws an undeclared checked exception on request, as Kotlin code
   * can.
   */
  private final class CarelessCodec implements CacheCodec<String, String> {
    @Override
    public byte[] encodeKey(String key) {
      failIn("encodeKey");
      return key.toLowerCase(Locale.ROOT).getBytes(UTF_8);
    }

    @Override
    public String decodeKey(byte[] bytes) {
      failIn("decodeKey");
      return new String(bytes, UTF_8);
    }

    @Override
    public byte[] encodeValue(String value) {
      return value.getBytes(UTF_8);
    }

    @Override
    public String decodeValue(byte[] bytes) {
      failIn("decodeValue");
      return new String(bytes, UTF_8);
    }

    @SuppressWarnings("unchecked")
    private <X extends Throwable> void failIn(String method) throws X {
      if (method.equals(failingMethod)) {
        throw (X) new IOException(method);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"k, decodeKey", "K, nothing"})
  void changeReachesAKeyThatDoesNotSurviveTheCodec(String key, String method) {
    remote.has("k", "old");
    cache.get(key);
    failingMethod = method;
    remote.has("k", "new");
    remote.listener.invalidated("k".getBytes(UTF_8));

    assertThat(cache.get(key)).isEqualTo("new");
  }

  @Test
  void checkedExceptionFromEncodeKeyDoesNotBlockTheKey() {
    failingMethod = "encodeKey";
    assertThatThrownBy(() -> cache.get("k")).isInstanceOf(RemoteStoreException.class);
    failingMethod = "";

    assertThat(cache.get("k")).isNull();
  }

  @Test
  void valueWhoseDecodingThrowsACheckedExceptionIsReplaced() {
    remote.has("k", "old");
    failingMethod = "decodeValue";
    cache.get("k", key -> "new");

    assertThat(remote.text("k")).isEqualTo("new");
  }

  @Test
  void largeWarmUpKeepsOnlyTheEncodedBytesThatFit() {
    IntStream.range(0, 600).forEach(i -> remote.has("k" + i, "x".repeat(150)));

    assertThat(cache.getAll(IntStream.range(0, 600).mapToObj(i -> "k" + i).toList())).hasSize(600);
    assertThat(cache.localSize()).isEqualTo(4);
  }
}
