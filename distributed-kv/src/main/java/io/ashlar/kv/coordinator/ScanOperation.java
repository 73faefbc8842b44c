package io.ashlar.kv.coordinator;

import static io.ashlar.kv.version.Merge.NO_FLOOR;

import io.ashlar.kv.link.Neighbor;
import io.ashlar.kv.protocol.Entries;
import io.ashlar.kv.protocol.Fields;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.protocol.Message;
import io.ashlar.kv.protocol.MessageType;
import io.ashlar.kv.protocol.ScanOptions;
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
   * @param responseBytes the size of the largest response, which includes tombstones
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record Result(
      SortedMap<byte[], Cell> cells,
      List<byte[]> undecided,
      NavigableSet<byte[]> unreadable,
      boolean isLast,
      byte[] last,
      int responseBytes,
      int partitions) {}

  /** The page that one replica has returned, and its bytes. */
  @SuppressWarnings("ArrayRecordComponent") // Equal bytes share one part.
  private record Part(List<Entries.Entry> entries, boolean isLast, byte[] body) {}

  private final int partition;
  private final byte @Nullable [] encodedAfter;
  private final int readQuorum;
  private final ScanOptions options;

  /**
   * The distinct responses. Replicas usually agree, and then only one page is decoded and merged.
   */
  private final List<Part> parts = new ArrayList<>();

  /**
   * Creates a scan after a key, or from the start of a partition if the key is null. One that looks
   * ahead returns the whole partition, or an empty page that is not the last.
   */
  public ScanOperation(
      Coordinator coordinator,
      Binding binding,
      int partition,
      byte @Nullable [] encodedAfter,
      int readQuorum,
      ScanOptions options) {
    super(coordinator, binding);
    this.options = options;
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
    return 2 * options.pageBytes();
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
    Message.write(to(replica, /* size= */ 0), MessageType.SCAN, number, key, options.encode());
  }

  @Override
  void accept(int position, Message response) {
    // An earlier release ignores the limit, and no memory is reserved for its whole page.
    boolean isTooLarge =
        options.looksAhead() && response.body().remaining() > options.readableBytes();
    byte[] body =
        isTooLarge
            ? Fields.encode(out -> Fields.writeBoolean(out, false))
            : Fields.rest(response.body());
    if (parts.stream().noneMatch(part -> Arrays.equals(part.body, body))) {
      ByteInput in = Fields.input(body);
      boolean isLast = Fields.readBoolean(in);
      List<Entries.Entry> entries =
          Entries.read(in, bound.bucket().id(), bound.topology().partitions());
      parts.add(new Part(entries, isLast, body));
    }
  }

  @Override
  void onQuorum() {
    // The replicas' pages can end at different keys. The merged page ends with the earliest of
    // them, because not all responses cover the keys after it.
    Optional<byte[]> end =
        parts.stream().filter(part -> !part.isLast).map(this::endOf).min(KeyLayout.ORDER);
    NavigableMap<byte[], Cell> cells = new TreeMap<>(KeyLayout.ORDER);
    NavigableSet<byte[]> unreadable = new TreeSet<>(KeyLayout.ORDER);
    for (Part part : parts) {
      for (Entries.Entry entry : part.entries) {
        Cell cell = entry.cell();
        if (end.isPresent() && Arrays.compareUnsigned(entry.key(), end.get()) > 0) {
          continue;
        } else if (cell != null && !cell.isReadable()) {
          unreadable.add(entry.key());
        }
        cells.compute(entry.key(), (_, known) -> Merge.of(known, NO_FLOOR, cell, NO_FLOOR));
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
            parts.stream().mapToInt(part -> part.body.length).max().orElse(0),
            bound.topology().partitions()));
  }

  private byte[] endOf(Part part) {
    return options.looksAhead() ? key : part.entries.get(part.entries.size() - 1).key();
  }

  /**
   * Returns the keys whose newest cell has a promise or is missing from a response. During a move,
   * it returns all keys, because a decided cell must also be on the target replicas, which a scan
   * does not read.
   */
  private List<byte[]> undecidedAmong(SortedMap<byte[], Cell> cells) {
    Map<byte[], Integer> holders = new TreeMap<>(KeyLayout.ORDER);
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
