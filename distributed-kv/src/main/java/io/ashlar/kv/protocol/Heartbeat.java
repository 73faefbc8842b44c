package io.ashlar.kv.protocol;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The state of a node, which it sends to all peers at intervals and after each change.
 *
 * @param millis its time of day
 * @param nanos its monotonic ticker
 * @param run a random number that identifies this start of its process
 * @param address its configured address
 * @param version the version of its topology; 0 if it has none
 * @param generation the generation of the metadata group in which it takes part, or {@link
 *     #NO_GENERATION}
 * @param leads whether it leads the metadata group
 * @param votes whether the group counts its vote
 * @param health whether it can serve requests
 * @param isEmpty whether it began with an empty directory, and has never caught up since
 * @param isHandingOver whether it still runs proposals for partitions that have a new proposer
 */
public record Heartbeat(
    long millis,
    long nanos,
    long run,
    String address,
    long version,
    int generation,
    boolean leads,
    boolean votes,
    Health health,
    boolean isEmpty,
    boolean isHandingOver,
    Memory memory,
    Progress progress) {
  /** Whether a node can serve requests. The order of the constants is part of the format. */
  public enum Health {
    OK,
    /** It needs an operator. */
    FAILED,
    /** Its disk is currently not responding, although its event loop is. */
    STALLED
  }

  /** The bytes that a node's buckets in memory occupy, and its memory budget. */
  public record Memory(long storedBytes, long limitBytes) {}

  /** The time between two heartbeats. */
  public static final Duration INTERVAL = Duration.ofMillis(250);

  /** The generation of a node that currently takes part in no metadata group. */
  public static final int NO_GENERATION = -1;

  /**
   * Returns whether two heartbeats agree on the leadership, vote, topology version and progress, so
   * that the controller and pending metadata requests need not react.
   */
  public boolean hasSameEffect(@Nullable Heartbeat other) {
    return other != null
        && leads == other.leads
        && votes == other.votes
        && version == other.version
        && progress.hasSameEffect(other.progress);
  }

  public void write(ByteOutput out) {
    out.writeSigned(millis);
    out.writeLong(nanos);
    out.writeLong(run);
    out.writeText(address);
    out.writeVarint(version);
    out.writeSigned(generation);
    Fields.writeBoolean(out, leads);
    Fields.writeBoolean(out, votes);
    Fields.writeEnum(out, health);
    Fields.writeBoolean(out, isEmpty);
    Fields.writeBoolean(out, isHandingOver);
    out.writeVarint(memory.storedBytes);
    out.writeVarint(memory.limitBytes);
    out.writeVarint(progress.incarnation());
    out.writeVarint(progress.layout());
    out.writeVarint(progress.toCatchUp());
    out.writeVarint(progress.toCopy());
    out.writeVarint(progress.diverged());
    out.writeVarint(progress.overBudget());
    out.writeVarint(progress.bytes());
  }

  public static Heartbeat read(ByteInput in) {
    return new Heartbeat(
        in.readSigned(),
        in.readLong(),
        in.readLong(),
        Fields.readText(in),
        in.readVarint(),
        (int) in.readSigned(),
        Fields.readBoolean(in),
        Fields.readBoolean(in),
        Fields.readEnum(in, Health.values()),
        Fields.readBoolean(in),
        Fields.readBoolean(in),
        new Memory(in.readVarint(), in.readVarint()),
        new Progress(
            in.readVarint(),
            in.readVarint(),
            Fields.readInt(in),
            Fields.readInt(in),
            Fields.readInt(in),
            Fields.readInt(in),
            in.readVarint()));
  }
}
