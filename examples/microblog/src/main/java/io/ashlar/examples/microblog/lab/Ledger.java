package io.ashlar.examples.microblog.lab;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * The acknowledged posts, and the verdict on each. Thread-safe.
 *
 * <p>A post is <em>lost</em> if a follower's feed lacks it at any time after a grace period, and
 * <em>duplicated</em> if one walk through a feed shows its text twice. Both verdicts are final.
 */
public final class Ledger {
  /** A post in a feed. The checker gives each post a unique text. */
  public record Entry(long id, String text) {}

  /**
   * The pages of one feed, read one after the other. None of them is degraded.
   *
   * @param startNanos when the first page was requested
   * @param entries newest first
   * @param isWhole whether the last page is the end of the feed
   */
  public record Walk(String reader, long startNanos, List<Entry> entries, boolean isWhole) {}

  /**
   * The counts of posts.
   *
   * @param pending acknowledged, not lost, and not yet seen in all feeds
   */
  public record Verdict(int acknowledged, int pending, int lost, int duplicated) {
    @Override
    public String toString() {
      return String.format(
          Locale.ROOT,
          "acknowledged posts: %,d, lost: %d, duplicated: %d",
          acknowledged,
          lost,
          duplicated);
    }
  }

  private record Receipt(Entry post, long nanos) {}

  /** Bounds the memory of a long run. Older posts stay counted, and are no longer checked. */
  private static final int MAX_RECEIPTS = 20_000;

  private final List<String> readers;
  private final long graceNanos;
  private final Deque<Receipt> receipts = new ArrayDeque<>();
  private final Map<Entry, Set<String>> unseen = new HashMap<>();
  private final Set<String> lost = new HashSet<>();
  private final Set<String> duplicated = new HashSet<>();
  private int acknowledged;

  /** Creates an empty ledger for readers that follow all authors. */
  public Ledger(List<String> readers, Duration grace) {
    this.readers = readers;
    graceNanos = grace.toNanos();
  }

  /** Records that the site has acknowledged a post. */
  public synchronized void acknowledge(Entry post, long nanos) {
    acknowledged++;
    receipts.add(new Receipt(post, nanos));
    unseen.put(post, new HashSet<>(readers));
    if (receipts.size() > MAX_RECEIPTS) {
      receipts.remove();
    }
  }

  /** Judges all posts that a walk must contain, and returns how many of them may still arrive. */
  public synchronized int judge(Walk walk) {
    Set<String> texts = new HashSet<>();
    walk.entries.stream()
        .map(Entry::text)
        .filter(text -> !texts.add(text))
        .forEach(duplicated::add);
    Set<Entry> seen = Set.copyOf(walk.entries);
    long oldest =
        walk.isWhole ? 0 : walk.entries.stream().mapToLong(Entry::id).min().orElse(Long.MAX_VALUE);
    int late = 0;
    for (Receipt receipt : receipts) {
      if (seen.contains(receipt.post)) {
        unseen.computeIfPresent(
            receipt.post,
            (post, waiting) -> waiting.remove(walk.reader) && waiting.isEmpty() ? null : waiting);
      } else if (receipt.post.id >= oldest && walk.startNanos - receipt.nanos >= graceNanos) {
        lost.add(receipt.post.text);
        unseen.remove(receipt.post);
      } else if (receipt.post.id >= oldest) {
        late++;
      }
    }
    return late;
  }

  /** {@return the counts so far} */
  public synchronized Verdict verdict() {
    return new Verdict(acknowledged, unseen.size(), lost.size(), duplicated.size());
  }
}
