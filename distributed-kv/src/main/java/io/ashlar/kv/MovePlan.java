package io.ashlar.kv;

import java.util.List;
import java.util.Locale;

/**
 * The transfers that a change of the members will cause. {@link #toString} returns a human-readable
 * report.
 *
 * <p>Later releases may add components, so use the accessors rather than a constructor or a record
 * pattern.
 *
 * @param transfers one for each node that gains or loses partitions
 */
public record MovePlan(List<Transfer> transfers) {
  /**
   * The partitions that one node gains and loses.
   *
   * @param node its name
   * @param gained the partitions that it will copy
   * @param lost the partitions that it will delete
   * @param bytes an estimate of what it will copy
   */
  public record Transfer(String node, int gained, int lost, long bytes) {}

  /** Copies the list. */
  public MovePlan {
    transfers = List.copyOf(transfers);
  }

  /** {@return an estimate of all bytes that will be copied} */
  public long bytes() {
    return transfers.stream().mapToLong(Transfer::bytes).sum();
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    text.append(
        String.format(
            Locale.ROOT,
            "%d partition replicas move, about %,d bytes",
            transfers.stream().mapToInt(Transfer::gained).sum(),
            bytes()));
    for (Transfer transfer : transfers) {
      text.append(
          "\n  " + transfer.node + " gains " + transfer.gained + " and loses " + transfer.lost);
    }
    return text.toString();
  }
}
