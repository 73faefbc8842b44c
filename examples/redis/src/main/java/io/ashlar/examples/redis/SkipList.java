package io.ashlar.examples.redis;

import static java.util.Objects.requireNonNull;

import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Members in the order of their scores, like Redis's zskiplist ({@code t_zset.c}).
 *
 * <p>A quarter of the nodes of each level also appear on the next one, so a search takes
 * logarithmic time (Pugh, 1990). Each link stores its <em>span</em>, the number of nodes that it
 * advances. The sum of the spans along a search is a rank, so ranks take logarithmic time, too.
 *
 * <pre>
 * head --------3-------&gt; c -1-&gt; d
 * head -1-&gt; a -1-&gt; b -1-&gt; c -1-&gt; d
 * </pre>
 */
final class SkipList {
  private static final int MAX_LEVEL = 16;

  /** A prefix of the sorted list, defined by a predicate that is true only for its members. */
  interface Prefix {
    boolean includes(byte[] member, double score);
  }

  private static final class Node {
    final byte[] member;
    final double score;
    final @Nullable Node[] next;
    final int[] span;

    Node(byte[] member, double score, int levels) {
      this.member = member;
      this.score = score;
      next = new Node[levels];
      span = new int[levels];
    }
  }

  private final Node head = new Node(new byte[0], 0, MAX_LEVEL);

  // The path of the last search: for each level, the last node of the prefix and its rank.
  private final Node[] path = new Node[MAX_LEVEL];
  private final int[] ranks = new int[MAX_LEVEL];

  /** Returns the prefix that precedes a member. Equal scores are ordered by their members. */
  static Prefix before(byte[] member, double score) {
    return (other, otherScore) ->
        otherScore < score || (otherScore == score && Arrays.compareUnsigned(other, member) < 0);
  }

  /** Returns the length of a prefix, and leaves the path to its end in {@link #path}. */
  int count(Prefix prefix) {
    Node node = head;
    int rank = 0;
    for (int level = MAX_LEVEL - 1; level >= 0; level--) {
      Node next;
      while ((next = node.next[level]) != null && prefix.includes(next.member, next.score)) {
        rank += node.span[level];
        node = next;
      }
      path[level] = node;
      ranks[level] = rank;
    }
    return rank;
  }

  /** Adds a member that is absent. */
  void insert(byte[] member, double score) {
    int rank = count(before(member, score));
    // Each additional level needs two more trailing zero bits, which has a probability of 1/4.
    int levels = 1 + Integer.numberOfTrailingZeros(ThreadLocalRandom.current().nextInt()) / 2;
    Node node = new Node(member, score, Math.min(levels, MAX_LEVEL));
    for (int level = 0; level < MAX_LEVEL; level++) {
      Node previous = path[level];
      if (level < levels) {
        int skipped = rank - ranks[level];
        node.next[level] = previous.next[level];
        node.span[level] = previous.span[level] - skipped;
        previous.next[level] = node;
        previous.span[level] = skipped + 1;
      } else {
        previous.span[level]++;
      }
    }
  }

  /** Removes a member that is present with this score. */
  void remove(byte[] member, double score) {
    count(before(member, score)); // Finds the path to the member.
    Node node = requireNonNull(path[0].next[0]);
    for (int level = 0; level < MAX_LEVEL; level++) {
      if (level < node.next.length) {
        path[level].span[level] += node.span[level];
        path[level].next[level] = node.next[level];
      }
      path[level].span[level]--;
    }
  }

  /** Visits the members from one rank up to, but excluding, another. */
  void forEach(int from, int to, BiConsumer<byte[], Double> visitor) {
    Node node = head;
    int rank = 0;
    for (int level = MAX_LEVEL - 1; level >= 0; level--) {
      Node next;
      while ((next = node.next[level]) != null && rank + node.span[level] <= from) {
        rank += node.span[level];
        node = next;
      }
    }
    for (; rank < to; rank++) {
      node = requireNonNull(node.next[0]);
      visitor.accept(node.member, node.score);
    }
  }
}
