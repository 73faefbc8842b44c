package io.ashlar.network.codec;

import io.ashlar.network.bytes.CodecException;
import io.ashlar.network.bytes.CollectionKinds;
import io.ashlar.network.codec.WithoutComparator.ReadOnlyList;
import io.ashlar.network.codec.WithoutComparator.ReadOnlyMap;
import io.ashlar.network.codec.WithoutComparator.ReadOnlySet;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.Spliterator;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * How a collection or a map behaves beyond what its declared type says. The order of the constants
 * is part of the format of {@link CollectionKinds}.
 */
enum CollectionKind {
  /** The declared type says enough. */
  PLAIN,
  /** A set in a field of the type {@code Collection}. */
  SET,
  /** A set or a map in natural order. */
  SORTED,
  /** A set or a map with a comparator of its own. */
  SORTED_BY_COMPARATOR,
  /** A priority queue in natural order. */
  QUEUE,
  /** A priority queue with a comparator of its own. */
  QUEUE_BY_COMPARATOR;

  private static final List<CollectionKind> ALL = List.of(values());

  static CollectionKind of(Collection<?> collection) {
    if (collection instanceof ReadOnlyList) {
      return QUEUE_BY_COMPARATOR;
    } else if (collection instanceof PriorityQueue<?> queue) {
      return isNatural(queue.comparator()) ? QUEUE : QUEUE_BY_COMPARATOR;
    } else if (!(collection instanceof Set)) {
      return PLAIN;
    } else if (collection instanceof ReadOnlySet) {
      return SORTED_BY_COMPARATOR;
    } else if (collection instanceof EnumSet) {
      return SORTED;
    } else if (collection instanceof SortedSet<?> sorted) {
      return sortedBy(sorted.comparator());
    }
    // Unmodifiable and synchronized views reveal their order only in this way.
    Spliterator<?> elements = collection.spliterator();
    return elements.hasCharacteristics(Spliterator.SORTED)
        ? sortedBy(elements.getComparator())
        : SET;
  }

  static CollectionKind of(Map<?, ?> map) {
    if (map instanceof ReadOnlyMap) {
      return SORTED_BY_COMPARATOR;
    } else if (map instanceof EnumMap) {
      return SORTED;
    } else if (map instanceof SortedMap<?, ?> sorted) {
      return sortedBy(sorted.comparator());
    }
    CollectionKind keys = of(map.keySet());
    return keys == SET ? PLAIN : keys;
  }

  private static CollectionKind sortedBy(@Nullable Comparator<?> comparator) {
    return isNatural(comparator) ? SORTED : SORTED_BY_COMPARATOR;
  }

  private static boolean isNatural(@Nullable Comparator<?> comparator) {
    return comparator == null || comparator.equals(Comparator.naturalOrder());
  }

  /** Returns the kind that was noted for a place. */
  static CollectionKind at(@Nullable CollectionKinds notes, int place) {
    int number = notes == null ? 0 : notes.at(place);
    if (number < 0 || number >= ALL.size()) {
      throw new CodecException("the kind " + number + " of a collection is unknown");
    }
    return ALL.get(number);
  }

  @SuppressWarnings("EnumOrdinal") // The ordinal is part of the format.
  void noteIn(CollectionKinds notes, int place) {
    if (this != PLAIN) {
      notes.add(place, ordinal());
    }
  }

  /** Returns a collection of this kind with the decoded elements. */
  Collection<?> restore(Collection<?> decoded) {
    Collection<?> restored =
        switch (this) {
          case PLAIN -> decoded;
          case SET -> new LinkedHashSet<>(decoded);
          case SORTED -> new TreeSet<>(decoded);
          case SORTED_BY_COMPARATOR -> new ReadOnlySet<>(decoded);
          case QUEUE -> new PriorityQueue<>(decoded);
          case QUEUE_BY_COMPARATOR -> new ReadOnlyList<>(decoded);
        };
    // Elements can merge, for example those of an identity set. None may be lost silently.
    return restored.size() == decoded.size() ? restored : new ReadOnlyList<>(decoded);
  }

  /** Returns a map of this kind with the decoded entries. */
  Map<?, ?> restore(Map<?, ?> decoded) {
    Map<?, ?> restored =
        switch (this) {
          case SORTED -> new TreeMap<>(decoded);
          case SORTED_BY_COMPARATOR -> new ReadOnlyMap<>(decoded);
          default -> decoded;
        };
    return restored.size() == decoded.size() ? restored : new ReadOnlyMap<>(decoded);
  }
}
