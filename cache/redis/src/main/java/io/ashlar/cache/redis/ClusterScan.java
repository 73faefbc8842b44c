package io.ashlar.cache.redis;

import io.lettuce.core.KeyScanArgs;
import io.lettuce.core.api.async.RedisAsyncCommands;
import io.lettuce.core.cluster.SlotHash;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * One search for the keys of a Redis Cluster, which misses none that exists all the time.
 *
 * <p>{@code SCAN} promises that only for keys that stay on their server. So each primary is asked
 * which slots it holds, both before and after its scan. A slot counts as searched if the primary
 * held it undisturbed both times. The search is repeated for the other slots, which have moved or
 * failed over, and fails if a slot never comes to rest.
 *
 * <p>The steps run one after another, so the fields need no lock.
 */
final class ClusterScan {
  /** A resharding moves one slot at a time, so a second round usually finds it at rest. */
  private static final int MAX_ROUNDS = 5;

  private final ClusterTopology topology;
  private final KeyScanArgs selection;
  private final List<byte[]> found = new ArrayList<>();
  private final BitSet unsearched = new BitSet();

  ClusterScan(ClusterTopology topology, KeyScanArgs selection) {
    this.topology = topology;
    this.selection = selection;
    unsearched.set(0, SlotHash.SLOT_COUNT);
  }

  CompletionStage<List<byte[]>> run() {
    return run(MAX_ROUNDS);
  }

  private CompletionStage<List<byte[]>> run(int roundsLeft) {
    if (unsearched.isEmpty()) {
      return CompletableFuture.completedFuture(found);
    }
    if (roundsLeft == 0) {
      int slot = unsearched.nextSetBit(0);
      return CompletableFuture.failedFuture(
          topology.ownerOf(slot) == null
              ? topology.unknownOwner(slot)
              : new IllegalStateException(
                  "slot " + slot + " is being migrated, so its keys cannot be listed; try again"));
    }
    CompletionStage<Void> round = CompletableFuture.completedFuture(null);
    for (TrackingConnection link : topology.links()) {
      round = round.thenCompose(_ -> search(link));
    }
    return round
        .thenCompose(_ ->
            unsearched.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : topology.refresh().exceptionally(_ -> null))
        .thenCompose(_ -> run(roundsLeft - 1));
  }

  private CompletionStage<Void> search(TrackingConnection link) {
    return holdingOf(link)
        .thenCompose(before ->
            before.slots.intersects(unsearched)
                ? link.keys(selection)
                    .thenCompose(
                        keys -> holdingOf(link).thenAccept(after -> add(keys, before, after)))
                : CompletableFuture.completedFuture(null))
        // A link is closed when its server has lost its slots, which the next round finds
        // elsewhere.
        .exceptionallyCompose(failure ->
            link.isClosed()
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(failure));
  }

  private void add(List<byte[]> keys, Holding before, Holding after) {
    // A primary raises its epoch when it receives a slot, which may have left and returned.
    if (before.epoch.equals(after.epoch)) {
      BitSet searched = (BitSet) unsearched.clone();
      searched.and(before.slots);
      searched.and(after.slots);
      keys.stream().filter(key -> searched.get(SlotHash.getSlot(key))).forEach(found::add);
      unsearched.andNot(searched);
    }
  }

  private static CompletionStage<Holding> holdingOf(TrackingConnection link) {
    return link.send(RedisAsyncCommands::clusterNodes).thenApply(Holding::parse);
  }

  /**
   * The state that a server reports about itself.
   *
   * @param epoch its configuration epoch
   * @param slots the slots that it owns and is not migrating
   */
  private record Holding(String epoch, BitSet slots) {
    private static final int FLAGS = 2;
    private static final int EPOCH = 6;
    private static final int FIRST_SLOT = 8;

    /** Parses {@code CLUSTER NODES}, where slots have the forms 5, 7-9 and [7->-target]. */
    static Holding parse(String nodes) {
      List<String> fields =
          nodes
              .lines()
              .map(line -> List.of(line.split(" ")))
              .filter(node -> node.get(FLAGS).contains("myself"))
              .findFirst()
              .orElseThrow();
      BitSet slots = new BitSet();
      BitSet migrating = new BitSet();
      for (String field : fields.subList(FIRST_SLOT, fields.size())) {
        int dash = field.indexOf('-');
        if (field.startsWith("[")) {
          migrating.set(Integer.parseInt(field, 1, dash, 10));
        } else {
          int last = Integer.parseInt(field.substring(dash + 1));
          slots.set(dash < 0 ? last : Integer.parseInt(field, 0, dash, 10), last + 1);
        }
      }
      slots.andNot(migrating);
      return new Holding(fields.get(EPOCH), slots);
    }
  }
}
