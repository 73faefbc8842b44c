package io.ashlar.kv.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.Bucket;
import io.ashlar.kv.BucketOptions;
import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.ConditionalBucket;
import io.ashlar.kv.Consistency;
import io.ashlar.kv.Explanation;
import io.ashlar.kv.KvStore;
import io.ashlar.kv.SiblingBucket;
import io.ashlar.kv.topology.Model;
import io.ashlar.storage.log.Entries;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The blocking methods of a bucket of any model, whose keys are written once. Exactly one of the
 * two components is null.
 */
record BlockingBucket(
    @Nullable Bucket<Integer, String> plain, @Nullable SiblingBucket<Integer, String> siblings) {
  static BlockingBucket open(KvStore store, String name, Model model, BucketStorage storage) {
    return open(store, name, model, BucketOptions.ofDefaults().withStorage(storage));
  }

  static BlockingBucket open(KvStore store, String name, Model model, BucketOptions options) {
    if (model == Model.CONDITIONAL) {
      return new BlockingBucket(
          store.conditionalBucket(name, Integer.class, String.class, options), null);
    }
    return model == Model.SIBLINGS
        ? new BlockingBucket(null, store.siblingBucket(name, Integer.class, String.class, options))
        : new BlockingBucket(
            store.bucket(
                name,
                Integer.class,
                String.class,
                options.withConsistency(Consistency.valueOf(model.name()))),
            null);
  }

  BlockingBucket withQuorums(int read, int write) {
    if (plain instanceof ConditionalBucket) {
      return this; // It has no other quorums.
    }
    return plain != null
        ? new BlockingBucket(plain.withQuorums(read, write), null)
        : new BlockingBucket(null, siblings.withQuorums(read, write));
  }

  void put(int key, String value) {
    if (plain instanceof ConditionalBucket<Integer, String> conditional) {
      assertThat(conditional.putIfAbsent(key, value)).as("whether a new key was absent").isTrue();
    } else if (plain != null) {
      plain.put(key, value);
    } else {
      siblings.merge(key, present -> value);
    }
  }

  void putAll(Map<Integer, String> entries) {
    if (plain != null) {
      plain.putAll(entries);
    } else {
      entries.forEach((key, value) -> siblings.put(key, value, siblings.emptyContext(key)));
    }
  }

  void delete(int key) {
    if (plain instanceof ConditionalBucket<Integer, String> conditional) {
      conditional.update(key, value -> null);
    } else if (plain != null) {
      plain.delete(key);
    } else {
      siblings.delete(key, siblings.get(key).context());
    }
  }

  Optional<String> get(int key) {
    return plain != null
        ? Optional.of(plain.getOrDefault(key, "")).filter(value -> !value.isEmpty())
        : siblings.get(key).values().stream().findFirst();
  }

  Map<Integer, String> getAll(List<Integer> keys) {
    if (plain != null) {
      return plain.getAll(keys);
    }
    Map<Integer, String> found = new TreeMap<>();
    keys.forEach(key -> get(key).ifPresent(value -> found.put(key, value)));
    return found;
  }

  Map<Integer, String> scan() {
    return plain != null
        ? collect(plain.entries(), value -> value)
        : collect(siblings.entries(), versions -> versions.values().get(0));
  }

  private static <V> Map<Integer, String> collect(
      Entries<Integer, V> entries, Function<V, String> text) {
    Map<Integer, String> found = new TreeMap<>();
    entries.forEach(entry ->
        assertThat(found.put(entry.getKey(), text.apply(entry.getValue())))
            .as("an earlier entry of the key %d in one scan", entry.getKey())
            .isNull());
    return found;
  }

  /** Abandons a scan after its first entry. */
  Optional<Integer> firstKey() {
    Entries<Integer, ?> entries = plain != null ? plain.entries() : siblings.entries();
    return entries.stream().findFirst().map(Map.Entry::getKey);
  }

  boolean containsKey(int key) {
    return plain != null ? plain.containsKey(key) : siblings.containsKey(key);
  }

  void clear() {
    if (plain != null) {
      plain.clear();
    } else {
      siblings.clear();
    }
  }

  long size() {
    return plain != null ? plain.size() : siblings.size();
  }

  Explanation explain(int key) {
    return plain != null ? plain.explain(key) : siblings.explain(key);
  }

  void drop() {
    if (plain != null) {
      plain.drop();
    } else {
      siblings.drop();
    }
  }
}
