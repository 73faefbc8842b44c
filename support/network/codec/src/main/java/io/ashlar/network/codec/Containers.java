package io.ashlar.network.codec;

import io.ashlar.network.bytes.CodecException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Chooses the implementation class for a decoded collection or map. All are mutable. */
final class Containers {
  /** The first class that has the declared type is chosen. */
  @SuppressWarnings("JdkObsolete") // only if the application declares it
  private static final List<Supplier<Collection<@Nullable Object>>> COLLECTIONS =
      List.of(ArrayList::new, LinkedHashSet::new, TreeSet::new, LinkedList::new, ArrayDeque::new);

  private static final List<Supplier<Map<@Nullable Object, @Nullable Object>>> MAPS =
      List.of(LinkedHashMap::new, TreeMap::new, ConcurrentHashMap::new, ConcurrentSkipListMap::new);

  private Containers() {}

  @SuppressWarnings({"unchecked", "rawtypes"}) // the element is an enum
  static Supplier<Collection<@Nullable Object>> collection(Class<?> declared, Class<?> element) {
    return declared == EnumSet.class
        ? () -> EnumSet.noneOf((Class) element)
        : first(COLLECTIONS, declared);
  }

  @SuppressWarnings({"unchecked", "rawtypes"}) // the key is an enum
  static Supplier<Map<@Nullable Object, @Nullable Object>> map(Class<?> declared, Class<?> key) {
    return declared == EnumMap.class ? () -> new EnumMap((Class) key) : first(MAPS, declared);
  }

  private static <T> Supplier<T> first(List<Supplier<T>> factories, Class<?> declared) {
    return factories.stream()
        .filter(factory -> declared.isInstance(factory.get()))
        .findFirst()
        .orElseThrow(() -> ShapeCompiler.unsupported(declared));
  }

  /** A comparator cannot be sent, and the receiver would silently use another order. */
  static void requireNaturalOrder(@Nullable Comparator<?> comparator) {
    if (comparator != null && !comparator.equals(Comparator.naturalOrder())) {
      throw new CodecException(
          "a sorted set or map would lose its comparator; declare a List, a Set or a Map, which keep the order of their elements");
    }
  }
}
