package io.ashlar.network.codec;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Thread-safe collections that another thread changes while they are encoded. */
class ConcurrentCollectionsTest {
  private static final int KEYS = 6;

  /** Puts all keys into one bin of a hash table, where an added key follows the others. */
  private static final int STRIDE = 64;

  record Views(Map<Integer, Integer> map, Set<Integer> keys, Collection<Integer> values) {}

  static Stream<Arguments> codecsAndMaps() {
    return Stream.of(CompactCodec.ofDefaults(), JsonCodec.ofDefaults())
        .flatMap(codec ->
            Stream.<Map<Integer, Integer>>of(
                    new ConcurrentHashMap<>(),
                    new ConcurrentSkipListMap<>(),
                    Collections.synchronizedMap(new TreeMap<>()))
                .map(map -> Arguments.of(codec, map)));
  }

  @ParameterizedTest
  @MethodSource("codecsAndMaps")
  void mapAndItsViewsArriveWithEveryUntouchedEntry(Codec codec, Map<Integer, Integer> map) {
    List<Integer> keys = IntStream.range(0, KEYS).mapToObj(i -> i * STRIDE).toList();
    keys.forEach(key -> map.put(key, key));
    Integer untouched = keys.get(0);
    AtomicBoolean isDone = new AtomicBoolean();
    Runnable replaceTheOthers =
        () -> {
          while (!isDone.get()) {
            keys.subList(1, KEYS).forEach(key -> map.put(key, map.remove(key)));
          }
        };
    Format<Views> format = codec.format(Views.class);

    CompletableFuture<Void> writer =
        CompletableFuture.runAsync(replaceTheOthers, task -> new Thread(task).start());
    try {
      for (int i = 0; i < 2_000; i++) {
        Views received = format.decode(format.encode(new Views(map, map.keySet(), map.values())));

        assertThat(received.map).containsEntry(untouched, untouched);
        assertThat(received.keys).contains(untouched);
        assertThat(received.values).contains(untouched);
      }
    } finally {
      isDone.set(true);
      writer.join();
    }
  }
}
