package io.ashlar.network.peer;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import java.time.Duration;

/**
 * The first frame in each direction. It has no member list, so that nodes can connect while their
 * lists differ.
 *
 * @param cluster the name of the cluster
 * @param clusterId its id, or 0 while the sender knows none
 * @param from the name of the sender; begins with {@code #} for a client
 * @param to the name that the sender expects the receiver to have; empty from a client, which
 *     accepts any member
 * @param incarnation changes whenever the sender starts
 * @param serial increases with each hello of the sender, which exposes a delayed one
 * @param timeout after this time of silence the sender ends the connection
 */
record Hello(
    String cluster,
    long clusterId,
    String from,
    String to,
    long incarnation,
    long serial,
    Duration timeout) {
  static final int MIN_VERSION = 1;
  static final int MAX_VERSION = 1;

  static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(3);
  static final Duration MIN_TIMEOUT = Duration.ofMillis(120);

  boolean isFromClient() {
    return from.startsWith("#");
  }

  ByteOutput encode() {
    ByteOutput out = new ByteOutput(64);
    out.writeByte(MIN_VERSION);
    out.writeByte(MAX_VERSION);
    out.writeText(cluster);
    out.writeLong(clusterId);
    out.writeText(from);
    out.writeText(to);
    out.writeLong(incarnation);
    out.writeLong(serial);
    if (!timeout.equals(DEFAULT_TIMEOUT)) {
      out.writeInt((int) timeout.toMillis());
    }
    return out;
  }

  /** Decodes a hello. Ignores further bytes, which a later version may add. */
  static Hello decode(ByteInput in) {
    int min = in.readByte() & 0xFF;
    int max = in.readByte() & 0xFF;
    if (min > MAX_VERSION || max < MIN_VERSION) {
      throw new CodecException(
          "no common protocol version: %d to %d were offered, %d to %d are supported"
              .formatted(min, max, MIN_VERSION, MAX_VERSION));
    }
    return new Hello(
        FrameFormat.readText(in),
        in.readLong(),
        FrameFormat.readText(in),
        FrameFormat.readText(in),
        in.readLong(),
        in.readLong(),
        readTimeout(in));
  }

  private static Duration readTimeout(ByteInput in) {
    return in.remaining() < Integer.BYTES
        ? DEFAULT_TIMEOUT
        : Duration.ofMillis(Math.max(in.readInt(), MIN_TIMEOUT.toMillis()));
  }
}
