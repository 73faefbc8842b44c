package io.ashlar.examples.redis;

import java.nio.ByteBuffer;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Members with scores. A small set is a sorted {@link Listpack}. A large one is a {@link SkipList}
 * for ranks and ranges, with a {@link Dict} for the score of a member.
 */
final class SortedSet extends Value {
  private record Large(SkipList order, Dict<Double> scores) {}

  private Listpack small = new Listpack();
  private @Nullable Large large;
  private long largeBytes;

  int size() {
    return large == null ? small.size() : large.scores.size();
  }

  @Nullable Double score(byte[] member) {
    if (large != null) {
      return large.scores.get(member);
    }
    int index = small.indexOf(member);
    return index < 0 ? null : decode(small.value(index));
  }

  void put(byte[] member, double score) {
    remove(member);
    boolean isLong = member.length > Listpack.MAX_LENGTH;
    if (large == null && (isLong || small.size() == Listpack.MAX_PAIRS)) {
      large = new Large(new SkipList(), new Dict<>());
      small.forEach(0, small.size(), (other, value) -> put(other, decode(value)));
      small = new Listpack();
    }
    if (large == null) {
      byte[] value = ByteBuffer.allocate(Double.BYTES).putDouble(score).array();
      small.insert(count(SkipList.before(member, score)), member, value);
    } else {
      large.order.insert(member, score);
      large.scores.put(member, score);
      largeBytes += 2 * ENTRY_BYTES + member.length;
    }
  }

  /** Removes a member, and returns whether it was present. */
  boolean remove(byte[] member) {
    Double score = score(member);
    if (score != null && large == null) {
      small.remove(small.indexOf(member));
    } else if (score != null && large != null) {
      large.order.remove(member, score);
      large.scores.remove(member);
      largeBytes -= 2 * ENTRY_BYTES + member.length;
    }
    return score != null;
  }

  /** Returns the length of a prefix, which is the rank of the first member after it. */
  int count(SkipList.Prefix prefix) {
    if (large != null) {
      return large.order.count(prefix);
    }
    int[] count = {0};
    forEach(0, size(), (member, score) -> count[0] += prefix.includes(member, score) ? 1 : 0);
    return count[0];
  }

  /** Visits the members from one rank up to, but excluding, another. */
  void forEach(int from, int to, BiConsumer<byte[], Double> visitor) {
    if (large == null) {
      small.forEach(from, to, (member, value) -> visitor.accept(member, decode(value)));
    } else {
      large.order.forEach(from, to, visitor);
    }
  }

  private static double decode(byte[] score) {
    return ByteBuffer.wrap(score).getDouble();
  }

  @Override
  long bytes() {
    return small.bytes() + largeBytes;
  }

  @Override
  boolean isEmptyCollection() {
    return size() == 0;
  }

  @Override
  String type() {
    return "zset";
  }

  @Override
  String encoding() {
    return large == null ? "listpack" : "skiplist";
  }

  @Override
  void rewrite(byte[] key, Consumer<byte[][]> commands) {
    byte[] name = Text.bytes("ZADD");
    forEach(
        0,
        size(),
        (member, score) -> commands.accept(new byte[][] {name, key, Text.bytes(score), member}));
  }
}
