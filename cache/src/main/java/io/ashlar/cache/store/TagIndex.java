package io.ashlar.cache.store;

import io.ashlar.cache.table.Entry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;

/**
 * Maps each tag to the entries that carry it.
 *
 * <p>There are two ways to invalidate all entries of a tag. One counts the invalidations of each
 * tag, and every entry stores the counts of its tags. Invalidating is then O(1), but every hit has
 * to look up its tags, and invalid entries continue to take up space. This class uses the other
 * way: it keeps a list of entries for each tag, so hits are not affected by tags and invalid
 * entries leave immediately.
 *
 * <p>An entry's tags never change (another value gets another entry), so it is added to its lists
 * once and never searched for in them. A removed entry stays in its lists until the tag is
 * invalidated, or until so many were removed that a search of all lists pays off. Each removal then
 * makes a bounded number of steps of that search, O(1) amortized. The index costs 4 bytes for each
 * tag of an entry, up to 6 while lists grow, in addition to the list of each tag.
 *
 * <p>Used by {@link EntryStore} only, always under the cache's lock.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
final class TagIndex<K, V> {
  private static final int GONE_TOLERATED = 64;
  private static final int FEW = 2;

  /** The number of references and lists that one removal examines. */
  static final int CLEANED_AT_ONCE = 128;

  /** The entries that carry a tag, and removed ones that did. */
  private static final class Tagged<K, V> {
    final Object tag;
    final List<Entry<K, V>> entries = new ArrayList<>(FEW);

    Tagged(Object tag) {
      this.tag = tag;
    }
  }

  private final Map<Object, Tagged<K, V>> byTag = new HashMap<>();

  /** The lists in the order in which they are searched for removed entries. */
  private final Queue<Tagged<K, V>> toClean = new ArrayDeque<>();

  /** The number of lists that are left in the present search, or 0 if there is none. */
  private int left;

  /** The number of entries of the first list that were examined and stay. */
  private int examined;

  /** The total length of all lists. */
  private long references;

  /** The number of entries removed since the last search began, with or without tags. */
  private long gone;

  void add(Entry<K, V> entry, Set<?> tags) {
    for (Object tag : tags) {
      byTag.computeIfAbsent(tag, this::begin).entries.add(entry);
    }
    references += tags.size();
  }

  private Tagged<K, V> begin(Object tag) {
    Tagged<K, V> tagged = new Tagged<>(tag);
    toClean.add(tagged);
    return tagged;
  }

  /** Records that an entry was removed. Its {@link Entry#isGone} already returns true. */
  void removed() {
    gone++;
    if (left == 0 && gone > GONE_TOLERATED + references / 4) {
      left = toClean.size();
      gone = 0;
    }
    for (int looks = 0; looks < CLEANED_AT_ONCE && left > 0; looks++) {
      clean();
    }
  }

  /** Examines one entry of the first list, or puts the list last if it was searched. */
  private void clean() {
    Tagged<K, V> first = toClean.element();
    List<Entry<K, V>> entries = first.entries;
    if (examined < entries.size()) {
      if (entries.get(examined).isGone()) {
        Collections.swap(entries, examined, entries.size() - 1);
        entries.remove(entries.size() - 1);
        references--;
      } else {
        examined++;
      }
      return;
    }
    toClean.remove();
    if (entries.isEmpty()) {
      byTag.remove(first.tag, first);
    } else {
      toClean.add(first);
    }
    examined = 0;
    left--;
  }

  /** Removes the list of a tag and returns those of its entries that are still present. */
  List<Entry<K, V>> take(Object tag) {
    Tagged<K, V> tagged = byTag.remove(tag);
    if (tagged == null) {
      return List.of();
    }
    List<Entry<K, V>> present = tagged.entries.stream().filter(entry -> !entry.isGone()).toList();
    references -= tagged.entries.size();
    tagged.entries.clear(); // the next search drops the list
    return present;
  }

  void clear() {
    byTag.clear();
    toClean.clear();
    left = 0;
    examined = 0;
    references = 0;
    gone = 0;
  }

  /** Returns the total length of all lists; for tests. */
  long references() {
    return references;
  }

  /** Checks the count; O(n), for tests. */
  void verify() {
    long found = byTag.values().stream().mapToLong(tagged -> tagged.entries.size()).sum();
    if (found != references || !new HashSet<>(toClean).containsAll(byTag.values())) {
      throw new IllegalStateException(
          "tagged=%d of %d, lists=%d of %d"
              .formatted(found, references, toClean.size(), byTag.size()));
    }
  }
}
