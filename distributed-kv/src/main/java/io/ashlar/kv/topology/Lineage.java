package io.ashlar.kv.topology;

import io.ashlar.kv.protocol.Fields;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * Records which process has proposed each version of a topology, much like the timeline history of
 * PostgreSQL. Immutable.
 *
 * <p>A restored directory or a disaster recovery can continue from an outdated topology. Versions,
 * epochs and bucket ids are then issued a second time, with another meaning. One process never
 * commits two topologies under one version, so different proposers of the same version prove such a
 * fork.
 *
 * @param segments one for each change of the proposer, oldest first
 */
public record Lineage(List<Segment> segments) {
  static final Lineage EMPTY = new Lineage(List.of());

  /** Older segments are forgotten, because every node and client receives the whole topology. */
  static final int MAX_SEGMENTS = 512;

  /** The consecutive versions of one proposer, which is identified by its random run id. */
  public record Segment(long firstVersion, long run) {}

  /** Returns this lineage with one more version. */
  Lineage append(long version, long run) {
    if (proposerOf(version).equals(OptionalLong.of(run))) {
      return this;
    }
    List<Segment> next = new ArrayList<>(segments);
    next.add(new Segment(version, run));
    return new Lineage(
        List.copyOf(next.subList(Math.max(0, next.size() - MAX_SEGMENTS), next.size())));
  }

  /** Returns whether both lineages remember a version, and name different proposers for it. */
  boolean contradicts(Lineage other, long version) {
    OptionalLong ours = proposerOf(version);
    OptionalLong theirs = other.proposerOf(version);
    return ours.isPresent() && theirs.isPresent() && !ours.equals(theirs);
  }

  private OptionalLong proposerOf(long version) {
    return segments.stream()
        .filter(segment -> segment.firstVersion <= version)
        .mapToLong(Segment::run)
        .reduce((earlier, later) -> later);
  }

  void write(ByteOutput out) {
    Fields.writeList(
        out,
        segments,
        segment -> {
          out.writeVarint(segment.firstVersion);
          out.writeLong(segment.run);
        });
  }

  static Lineage read(ByteInput in) {
    return new Lineage(Fields.readList(in, () -> new Segment(in.readVarint(), in.readLong())));
  }
}
