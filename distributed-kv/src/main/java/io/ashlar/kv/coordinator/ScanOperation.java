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
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads one page of a partition from a quorum, and merges the responses. It repairs nothing.
 *
 * <p>A tombstone matters only if another replica still has the value that it hides. Replicas may
 * therefore leave out their tombstones at first. If their pages then differ, the page is requested
 * again with all of them.
 */
public final class ScanOperation extends QuorumOperation<ScanOperation.Result> {
  /**
   * A page.
   *
   * @param cells the live values, in the order of their stored keys
   * @param undecided the stored keys that a read must settle, because their cells are in doubt.
   *     They are not in {@code cells}
   * @param unreadable the stored keys whose cells a replica cannot decode. They are not in {@code
   *     cells}, because only a read finds out whether other replicas make up for that
   * @param isLast whether the partition has no further keys
   * @param last the stored key up to which the page is complete, unless it is the last one
   * @param responseBytes the size of the largest response, which may include tombstones
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record Result(
      List<Map.Entry<byte[], Cell>> cells,
      List<byte[]> undecided,
      List<byte[]> unreadable,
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

  /** Whether a response of this round may have left out tombstones. */
  private boolean lacksTombstones;

  /** Whether such a response has differed from another one. */
  private boolean needsTombstones;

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
    lacksTombstones = false;
    startQuery(atLeastMajority(readQuorum));
  }

  @Override
  void send(Neighbor replica) {
    // In a conditional bucket, a deletion may be undecided, which only its tombstones show.
    boolean wantsAll = needsTombstones || bound.bucket().model() == Model.CONDITIONAL;
    ScanOptions requested = wantsAll ? options : options.withoutTombstones();
    Message.write(to(replica, /* size= */ 0), MessageType.SCAN, number, key, requested.encode());
  }

  @Override
  void accept(int position, Message response) {
    lacksTombstones |= response.lacksTombstones();
    byte[] body = Fields.rest(response.body());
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
    if (lacksTombstones && parts.size() > 1) {
      needsTombstones = true;
      resume();
    } else {
      succeed(merge());
    }
  }

  private Result merge() {
    // The replicas' pages can end at different keys. The merged page ends with the earliest of
    // them, because not all responses cover the keys after it.
    Optional<byte[]> end =
        parts.stream().filter(part -> !part.isLast).map(this::endOf).min(KeyLayout.ORDER);
    List<Map.Entry<byte[], Cell>> cells = new ArrayList<>();
    List<byte[]> undecided = new ArrayList<>();
    List<byte[]> unreadable = new ArrayList<>();
    for (List<Entries.Entry> copies : copiesByKey()) {
      byte[] stored = copies.getFirst().key();
      if (end.isPresent() && KeyLayout.ORDER.compare(stored, end.get()) > 0) {
        break;
      }
      Cell newest = null;
      boolean isReadable = true;
      for (Entries.Entry copy : copies) {
        Cell cell = copy.cell();
        isReadable &= cell == null || cell.isReadable();
        newest = Merge.of(newest, NO_FLOOR, cell, NO_FLOOR);
      }
      if (!isReadable) {
        unreadable.add(stored);
      } else if (newest != null && isUndecided(newest, copies)) {
        undecided.add(stored);
      } else if (newest != null && coordinator.isLive(newest)) {
        cells.add(Map.entry(stored, newest));
      }
    }
    return new Result(
        cells,
        undecided,
        unreadable,
        end.isEmpty(),
        end.orElse(key),
        parts.stream().mapToInt(part -> part.body.length).max().orElse(0),
        bound.topology().partitions());
  }

  private byte[] endOf(Part part) {
    return options.looksAhead() ? key : part.entries.get(part.entries.size() - 1).key();
  }

  /** Returns the entries of all parts, grouped by key and in the order of the keys. */
  private List<List<Entries.Entry>> copiesByKey() {
    List<Entries.Entry> all = new ArrayList<>();
    parts.forEach(part -> all.addAll(part.entries));
    // Each part is sorted already, so this merges them in linear time.
    all.sort(Comparator.comparing(Entries.Entry::key, KeyLayout.ORDER));
    List<List<Entries.Entry>> groups = new ArrayList<>(all.size());
    int from = 0;
    for (int to = 1; to <= all.size(); to++) {
      if (to == all.size() || !Arrays.equals(all.get(from).key(), all.get(to).key())) {
        groups.add(all.subList(from, to));
        from = to;
      }
    }
    return groups;
  }

  /**
   * Returns whether the newest cell of a conditional key has a promise or is missing from a
   * response. During a move, all such keys are undecided, because a decided cell must also be on
   * the target replicas, which a scan does not read.
   */
  private boolean isUndecided(Cell newest, List<Entries.Entry> copies) {
    return bound.bucket().model() == Model.CONDITIONAL
        && (replicas.isMoving()
            || newest.hasPromise()
            || copies.size() < parts.size()
            || copies.stream()
                .anyMatch(copy -> newest.compareTags(Fields.present(copy.cell())) != 0));
  }
}
