package io.ashlar.raft.map;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import java.time.Duration;
import java.util.stream.LongStream;

/**
 * A lease of any client, as {@link ReplicatedMap#leases} lists it.
 *
 * @param id identifies the lease
 * @param timeToLive how long the lease outlives its last renewal
 * @param remaining about how long it lasts unless it is renewed. Far less than the time to live
 *     means that its client is gone
 * @param keys the number of keys attached to it
 * @param lockRequests the number of locks that it holds or waits for
 */
public record LeaseStatus(
    long id, Duration timeToLive, Duration remaining, int keys, int lockRequests) {
  void write(ByteOutput out) {
    LongStream.of(id, timeToLive.toMillis(), remaining.toMillis(), keys, lockRequests)
        .forEach(out::writeVarint);
  }

  static LeaseStatus read(ByteInput in) {
    return new LeaseStatus(
        in.readVarint(),
        Duration.ofMillis(in.readVarint()),
        Duration.ofMillis(in.readVarint()),
        (int) in.readVarint(),
        (int) in.readVarint());
  }
}
