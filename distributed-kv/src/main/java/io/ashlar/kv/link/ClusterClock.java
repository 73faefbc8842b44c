package io.ashlar.kv.link;

import io.ashlar.kv.protocol.ClusterTime;
import io.ashlar.kv.topology.Member;
import io.ashlar.kv.topology.Topology;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.LongSummaryStatistics;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Derives the {@link ClusterTime} from the clocks that members report in their heartbeats. Confined
 * to the event loop.
 *
 * <p>The lower bound is the latest time that a majority has reached, and the upper bound is the
 * earliest time that a majority has not passed. With three connected members, both are the median.
 *
 * <p>A process that hears no majority uses the range of everything it knows: its own clock, the
 * members that it hears, and the last confirmed time, advanced by its ticker.
 */
public final class ClusterClock {
  private final Links links;
  private final InstantSource clock;
  private final LongSupplier ticker;
  private final long maxSkewMillis;

  /** The bounds that a majority has last confirmed, and when. */
  private @Nullable ClusterTime confirmed;

  private long confirmedNanos;

  public ClusterClock(Links links, InstantSource clock, LongSupplier ticker, Duration maxSkew) {
    this.links = links;
    this.clock = clock;
    this.ticker = ticker;
    this.maxSkewMillis = maxSkew.toMillis();
  }

  /** Returns the current bounds. A joining member has no vote, because it may never start. */
  public ClusterTime read(Topology topology) {
    long own = clock.millis();
    long nanos = ticker.getAsLong();
    long[] times = new long[topology.members().size()];
    int voters = 0;
    int heard = 0;
    // The clocks that agree with the local one, including itself, minus those that disagree.
    int agreement = 1;
    for (Member member : topology.members()) {
      if (member.role() != Member.Role.JOINING) {
        voters++;
        Neighbor neighbor = links.find(member.name());
        if (neighbor != null && neighbor.isReachable()) {
          long time = neighbor.isSelf ? own : neighbor.estimateMillis(nanos);
          times[heard++] = time;
          agreement += neighbor.isSelf ? 0 : agree(own, time) ? 1 : -1;
        }
      }
    }
    Arrays.sort(times, 0, heard);

    int majority = voters / 2 + 1;
    if (heard < majority) {
      return withoutMajority(own, nanos, Arrays.copyOf(times, heard), agreement);
    }
    long latest = times[majority - 1];
    // Delayed heartbeats make other clocks seem slow, which must not shorten a time to live.
    confirmed =
        new ClusterTime(
            times[heard - majority],
            agree(own, latest) ? Math.max(own, latest) : latest,
            /* hasMajority= */ true,
            /* isOwnClockWrong= */ agreement <= 0);
    confirmedNanos = nanos;
    return confirmed;
  }

  private ClusterTime withoutMajority(long own, long nanos, long[] times, int agreement) {
    LongSummaryStatistics range = LongStream.of(times).summaryStatistics();
    range.accept(own);
    int votes = agreement;
    if (confirmed != null) {
      long elapsedMillis = TimeUnit.NANOSECONDS.toMillis(nanos - confirmedNanos);
      long earliest = confirmed.earliestMillis() + elapsedMillis;
      long latest = confirmed.latestMillis() + elapsedMillis;
      range.accept(earliest);
      range.accept(latest);
      votes += agree(own, earliest) && agree(own, latest) ? 1 : -1;
    }
    return new ClusterTime(
        range.getMin(),
        range.getMax(),
        /* hasMajority= */ false,
        /* isOwnClockWrong= */ votes <= 0);
  }

  private boolean agree(long oneMillis, long otherMillis) {
    return Math.abs(oneMillis - otherMillis) <= maxSkewMillis;
  }
}
