package io.ashlar.kv.replica;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The summaries of the shards of one bucket that one member can pull from another. They are kept
 * until a shard of the bucket changes, so comparing an idle bucket visits none of its shards.
 */
final class SharedSummaries {
  /** Identifies the summaries within their bucket. */
  record Direction(int puller, int source) {}

  /** The state of a source that has confirmed the same summaries. */
  record Agreement(long incarnation, long epoch, boolean isComplete) {}

  final List<ShardSummary> summaries;
  final long fingerprint;

  /** The last response to a comparison, if it agreed. The same response again changes nothing. */
  @Nullable Agreement agreement;

  SharedSummaries(List<ShardSummary> summaries) {
    this.summaries = summaries;
    this.fingerprint = ShardSummary.fingerprint(summaries);
  }
}
