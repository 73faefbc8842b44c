package io.ashlar.kv.coordinator;

import static io.ashlar.kv.protocol.Message.NO_NUMBER;
import static io.ashlar.kv.version.Merge.NO_FLOOR;

import io.ashlar.kv.link.Neighbor;
import io.ashlar.kv.protocol.Entries;
import io.ashlar.kv.protocol.Fields;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.protocol.Message;
import io.ashlar.kv.protocol.MessageType;
import io.ashlar.kv.topology.Model;
import io.ashlar.kv.version.Cell;
import io.ashlar.kv.version.Merge;
import io.ashlar.network.bytes.ByteInput;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Reads one page of a partition from a quorum, and merges the responses. It repairs nothing. */
public final class ScanOperation extends QuorumOperation<ScanOperation.Result> {
  /**
   * A page.
   *
   * @param cells the live values by stored key
   * @param undecided the stored keys that a read must settle, because their cells are in doubt
   * @param unreadable the stored keys whose cells a replica cannot decode. They are not in {@code
   *     cells}, because only a read finds out whether other replicas make up for that
   * @param isLast whether the partition has no further keys
   * @param last the stored key up to which the page is complete, unless it is the last one
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record Result(
      SortedMap<byte[], Cell> cells,
      List<byte[]> undecided,
      NavigableSet<byte[]> unreadable,
      boolean isLast,
      byte[] last,
      int partitions) {}

  /** The page that one replica has returned. */
  private record Part(List<Entries.Entry> entries, boolean isLast) {}

  private final int partition;
  private final byte @Nullable [] encodedAfter;
  private final int readQuorum;
  private final List<Part> parts = new ArrayList<>();

  /** Creates a scan after a key, or from the start of a partition if the key is null. */
  public ScanOperation(
      Coordinator coordinator,
      Binding binding,
      int partition,
      byte @Nullable [] encodedAfter,
      int readQuorum) {
    super(coordinator, binding);
    this.partition = partition;
    this.encodedAfter = encodedAfter;
    this.readQuorum = readQuorum;
  }

  @Override
  public OperationKind kind() {
    return OperationKind.SCAN;
  }

  @Override
  int size() {
    return 2 * Entries.PAGE_BYTES;
  }

  @Override
  byte[] keyIn(Binding.Bound definition) {
    int partitions = definition.topology().partitions();
    if (partition >= partitions) {
      throw new IllegalArgumentException("the cursor belongs to a cluster with more partitions");
    }
    byte[] start =
        encodedAfter == null
            ? KeyLayout.prefix(definition.bucket().id(), partition)
            : KeyLayout.of(definition.bucket().id(), partitions, encodedAfter);
    if (KeyLayout.partition(start) != partition) {
      throw new IllegalArgumentException(
          "the cursor was altered, or belongs to another cluster: start the scan again");
    }
    return start;
  }

  @Override
  void resume() {
    parts.clear();
    startQuery(atLeastMajority(readQuorum));
  }

  @Override
  void send(Neighbor replica) {
    Message.write(to(replica, /* size= */ 0), MessageType.SCAN, number, key, NO_NUMBER);
  }

  @Override
  void accept(int position, Message response) {
    ByteInput body = response.body();
    boolean isLast = Fields.readBoolean(body);
    parts.add(
        new Part(Entries.read(body, bound.bucket().id(), bound.topology().partitions()), isLast));
  }

  @Override
  void onQuorum() {
    // The replicas' pages can end at different keys. The merged page ends with the earliest of
    // them, because not all responses cover the keys after it.
    Optional<byte[]> end =
        parts.stream()
            .filter(part -> !part.isLast)
            .map(part -> part.entries.get(part.entries.size() - 1).key())
            .min(Arrays::compareUnsigned);
    NavigableMap<byte[], Cell> cells = new TreeMap<>(Arrays::compareUnsigned);
    NavigableSet<byte[]> unreadable = new TreeSet<>(Arrays::compareUnsigned);
    for (Part part : parts) {
      for (Entries.Entry entry : part.entries) {
        Cell cell = entry.cell();
        if (end.isPresent() && Arrays.compareUnsigned(entry.key(), end.get()) > 0) {
          continue;
        } else if (cell != null && !cell.isReadable()) {
          unreadable.add(entry.key());
        }
        cells.compute(entry.key(), (unused, known) -> Merge.of(known, NO_FLOOR, cell, NO_FLOOR));
      }
    }
    unreadable.forEach(cells::remove);
    List<byte[]> undecided =
        bound.bucket().model() == Model.CONDITIONAL ? undecidedAmong(cells) : List.of();
    cells.values().removeIf(cell -> !coordinator.isLive(cell));
    succeed(
        new Result(
            cells,
            undecided,
            unreadable,
            end.isEmpty(),
            end.orElse(key),
            bound.topology().partitions()));
  }

  /**
   * Returns the keys whose newest cell has a promise or is missing from a response. During a move,
   * it returns all keys, because a decided cell must also be on the target replicas, which a scan
   * does not read.
   */
  private List<byte[]> undecidedAmong(SortedMap<byte[], Cell> cells) {
    Map<byte[], Integer> holders = new TreeMap<>(Arrays::compareUnsigned);
    for (Part part : parts) {
      for (Entries.Entry entry : part.entries) {
        Cell newest = cells.get(entry.key());
        if (newest != null
            && !newest.hasPromise()
            && newest.compareTags(Fields.present(entry.cell())) == 0) {
          holders.merge(entry.key(), 1, Integer::sum);
        }
      }
    }
    return cells.keySet().stream()
        .filter(stored -> replicas.isMoving() || holders.getOrDefault(stored, 0) < parts.size())
        .toList();
  }
}
