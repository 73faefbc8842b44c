package io.ashlar.cache.redis;

import static io.ashlar.cache.redis.Race.Event.FLUSH_ALL;
import static io.ashlar.cache.redis.Race.Event.FOREIGN_SET;
import static io.ashlar.cache.redis.Race.Event.GET;
import static io.ashlar.cache.redis.Race.Event.OWN_SET;
import static io.ashlar.cache.redis.Race.Event.RECONNECT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.cache.Cache;
import io.ashlar.testkit.Tier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Plays the protocol of two levels in every order.
 *
 * <p>Fails if {@code if (tokens.remove(key, token))} in {@link NearCache#keep} is made always true,
 * without {@code forget(key)} after an own write, or without the flush in {@link
 * NearCache#restored}.
 */
class RaceScheduleTest {

  /** The cache as it is. */
  private static final class TwoLevels implements Race.Subject {
    private final TieredCache<String, String> cache;

    TwoLevels(RemoteStore store) {
      cache =
          new TieredCacheBuilder<>(Cache.builder().maximumSize(100), store, new Texts()).build();
    }

    @Override
    public CompletableFuture<@Nullable String> get(String key) {
      return cache.findOrAsk(key);
    }

    @Override
    public CompletableFuture<?> set(String key, String value) {
      return cache.write(key, value);
    }
  }

  /** What one writes first: look, ask, keep; drop what is invalidated. */
  private static final class WithoutTokens implements Race.Subject, RemoteListener {
    private final Map<String, String> copies = new HashMap<>();
    private final RemoteStore store;

    WithoutTokens(RemoteStore store) {
      this.store = store;
      store.listen(this);
    }

    @Override
    public CompletableFuture<@Nullable String> get(String key) {
      String copy = copies.get(key);
      return copy != null
          ? CompletableFuture.completedFuture(copy)
          : store
              .get(key.getBytes(UTF_8))
              .toCompletableFuture()
              .thenApply(found -> keep(key, found));
    }

    private @Nullable String keep(String key, @Nullable RemoteValue found) {
      if (found == null) {
        return null;
      }
      String value = new String(found.bytes(), UTF_8);
      copies.put(key, value);
      return value;
    }

    @Override
    public CompletableFuture<?> set(String key, String value) {
      return store
          .put(key.getBytes(UTF_8), value.getBytes(UTF_8), RemoteValue.FOREVER)
          .toCompletableFuture()
          .thenRun(() -> copies.remove(key));
    }

    @Override
    public void invalidated(byte[] key) {
      copies.remove(new String(key, UTF_8));
    }

    @Override
    public void invalidatedAll() {
      copies.clear();
    }

    @Override
    public void lost() {
      copies.clear();
    }

    @Override
    public void restored() {
      copies.clear();
    }
  }

  static List<Map<Race.Event, Integer>> scenarios() {
    return List.of(
            Map.of(GET, 2, FOREIGN_SET, 1, RECONNECT, 1),
            Map.of(GET, 1, OWN_SET, 1, FOREIGN_SET, 1),
            Map.of(GET, 1, OWN_SET, 1, RECONNECT, 1),
            Map.of(GET, 2, OWN_SET, 1, FOREIGN_SET, 1),
            Map.of(GET, 2, FLUSH_ALL, 1, FOREIGN_SET, 1))
        .subList(0, Tier.select(3, 5, 5));
  }

  @ParameterizedTest
  @MethodSource("scenarios")
  @Tag("long")
  void leavesNoStaleCopyInAnyOrderOfTheseEvents(Map<Race.Event, Integer> events) {
    ScheduleEnumerator orders = new ScheduleEnumerator();

    do {
      Race race = new Race(1, events, true, orders, TwoLevels::new);
      assertThat(race.play()).as("%s", race.steps).isEmpty();
    } while (orders.next());

    assertThat(orders.played()).isGreaterThan(100);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("long")
  void leavesNoStaleCopyInTenThousandLongRaces(boolean noloop) {
    for (long seed = 0; seed < 5_000; seed++) {
      Race race = longRace(seed, noloop, TwoLevels::new);

      assertThat(race.play()).as("seed=%d: %s", seed, race.steps).isEmpty();
    }
  }

  @Test
  void detectsTheRaceInACacheWithoutTokens() {
    List<String> wrong = new ArrayList<>();

    for (long seed = 0; seed < 100; seed++) {
      wrong.addAll(longRace(seed, true, WithoutTokens::new).play());
    }

    assertThat(wrong).isNotEmpty();
  }

  private static Race longRace(
      long seed, boolean noloop, Function<RemoteStore, Race.Subject> subject) {
    Random random = new Random(seed);
    Map<Race.Event, Integer> events =
        Map.of(GET, 12, OWN_SET, 4, FOREIGN_SET, 6, FLUSH_ALL, 1, RECONNECT, 2);
    return new Race(2, events, noloop, random::nextInt, subject);
  }
}
