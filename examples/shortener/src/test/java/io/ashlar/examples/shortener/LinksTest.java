package io.ashlar.examples.shortener;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ashlar.coordination.SnowflakeId;
import io.ashlar.kv.Bucket;
import io.ashlar.kv.Explanation;
import io.ashlar.kv.Page;
import java.net.URI;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LinksTest {
  /** A store in memory that counts its reads, and can fail after it has applied a write. */
  static final class FakeBucket<V> implements Bucket<String, V> {
    final Map<String, V> values = new ConcurrentHashMap<>();
    final AtomicInteger reads = new AtomicInteger();
    final AtomicInteger lostResponses = new AtomicInteger();
    final CompletableFuture<Void> available = new CompletableFuture<>();

    @Override
    public V get(String key) {
      available.join();
      reads.incrementAndGet();
      return values.get(key);
    }

    @Override
    public void put(String key, V value) {
      values.put(key, value);
      if (lostResponses.getAndDecrement() > 0) {
        throw new IllegalStateException("the response was lost");
      }
    }

    @Override
    public void delete(String key) {
      values.remove(key);
    }

    @Override
    public void put(String key, V value, Duration timeToLive) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Page<String, V> scan(String cursor) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void drop() {
      throw new UnsupportedOperationException();
    }

    @Override
    public Explanation explain(String key) {
      throw new UnsupportedOperationException();
    }
  }

  private final Codes codes = new Codes("sixteen byte key".getBytes(UTF_8));
  private final FakeBucket<String> store = new FakeBucket<>();
  private final AtomicLong millis = new AtomicLong();
  private final Links links =
      new Links(
          store,
          () -> SnowflakeId.compose(millis.incrementAndGet(), 1, 0),
          codes,
          URI.create("https://sho.rt"));

  LinksTest() {
    store.available.complete(null);
  }

  @Test
  void consecutiveIdsGetDistinctCodesThatShareNoPrefix() {
    List<String> all = LongStream.rangeClosed(1, 10_000).mapToObj(codes::encode).toList();

    for (int i = 1; i < all.size(); i++) {
      assertThat(codes.decode(all.get(i))).isEqualTo(i + 1);
      assertThat(all.get(i).regionMatches(0, all.get(i - 1), 0, 5)).isFalse();
    }
    assertThat(codes.decode("zzzzzzzzzzz")).as("above 64 bits").isNegative();
    assertThat(codes.decode("0000000000-")).isNegative();
  }

  /** The birthday bound predicts n * n / (2 * 62^5), which is 5.5. */
  @Test
  void truncatedHashesCollideLongBeforeTheCodesRunOut() throws GeneralSecurityException {
    MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
    Set<Long> fiveCharacters = new HashSet<>();

    for (int i = 0; i < 100_000; i++) {
      long hash =
          ByteBuffer.wrap(sha256.digest(("https://example.org/" + i).getBytes(UTF_8))).getLong();
      fiveCharacters.add(Long.remainderUnsigned(hash, 916_132_832));
    }

    assertThat(100_000 - fiveCharacters.size()).isBetween(1, 12);
  }

  @Test
  void floodOfAbsentCodesRarelyReachesTheStoreAndEvictsNoLink() {
    String code = links.create("https://example.org");
    String digits = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

    for (int repetition = 0; repetition < 2; repetition++) {
      Random random = new Random(1);
      for (int i = 0; i < 18_000; i++) {
        StringBuilder guess = new StringBuilder();
        random.ints(Codes.LENGTH, 0, 62).forEach(digit -> guess.append(digits.charAt(digit)));
        assertThat(links.resolve(guess.toString())).isNull();
      }
    }

    assertThat(store.reads).as("one in 180, and each only once").hasValueBetween(70, 130);
    store.values.clear();
    assertThat(links.resolve(code)).isEqualTo("https://example.org");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "javascript:alert(1) | must begin with http",
        "JaVaScRiPt://example.org/%0Aalert(1) | must begin with http",
        "data:text/html,hello | must begin with http",
        "//example.org | must begin with http",
        "'' | must begin with http",
        "'https://example.org/\r\nSet-Cookie: a' | is no URL",
        "https://example.org\\@evil.example | is no URL",
        "https:///path | needs a host",
        "https://straße.example | xn-- form",
        "https://example.org:99999 | no port above",
        "bank.example@evil.example | disguise",
        "https://bank.example@evil.example | disguise",
        "https://sho.rt/anything | loop",
        "http://SHO.RT.:80 | loop"
      })
  void dangerousTargetIsRejected(String target, String reason) {
    assertThatThrownBy(() -> links.create(target))
        .isInstanceOf(InvalidTargetException.class)
        .hasMessageContaining(reason);
    assertThat(store.values).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"https://my_site.example.org/", "HTTP://[::1]:80?a=%2B#b"})
  void unusualTargetIsKeptAsItIs(String target) {
    assertThat(links.resolve(links.create(target))).isEqualTo(target);
  }

  @Test
  void ownLinkUnderAnotherHostAndOverlongTargetAreRejected() {
    String code = links.create(" https://example.org\n");

    assertThatThrownBy(() -> links.create("http://127.0.0.1:8101/x/../" + code + "/"))
        .hasMessageContaining("loop");
    assertThatThrownBy(() -> links.create("https://example.org/" + "é".repeat(400)))
        .hasMessageContaining("2048");
  }

  /** Encoding a target normalizes it, which takes quadratic time for a run of accents. */
  @Test
  void overlongTargetIsRejectedBeforeItIsParsed() {
    String accents = "\u0301".repeat(20_000) + "\u0316".repeat(20_000);

    assertThatThrownBy(() -> links.create("https://example.org/" + accents))
        .hasMessage("the target has 40020 characters, and the limit is 2048");
  }

  @Test
  @Timeout(120)
  void clicksNeverWaitForTheStoreAndRetriedWritesCountOnce() {
    FakeBucket<Long> totals = new FakeBucket<>();
    totals.values.put("code/n1", 5L); // from an earlier run
    totals.values.put("code/n2", 20L);
    totals.lostResponses.set(2);
    try (Clicks clicks = new Clicks(totals, "n1", Duration.ofMillis(1), Duration.ofMinutes(1))) {
      IntStream.range(0, 10_000).parallel().forEach(i -> clicks.record("code"));

      totals.available.complete(null);

      await().atMost(Duration.ofMinutes(1)).until(() -> totals.lostResponses.get() < 0);
    }
    assertThat(totals.values).containsEntry("code/n1", 10_005L).containsEntry("code/n2", 20L);
  }

  @ParameterizedTest
  @CsvSource({
    "https://example.org/?f=a|b, https://example.org/?f=a%7Cb",
    "https://example.org/#/a#b, https://example.org/#/a%23b",
    "https://example.org/{id}?off=5%, https://example.org/%7Bid%7D?off=5%25",
    "example.org:8080/a b, https://example.org:8080/a%20b",
    "bücher.example?a, https://xn--bcher-kva.example?a",
    "http://sho.rt:3000/app, http://sho.rt:3000/app"
  })
  void acceptsWhatBrowsersAccept(String target, String stored) {
    assertThat(links.resolve(links.create(target))).isEqualTo(stored);
  }
}
