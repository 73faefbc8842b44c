package io.ashlar.kv.bucket;

import static io.ashlar.kv.topology.ReplicaSet.MAJORITY;

import io.ashlar.kv.KvException;
import io.ashlar.kv.coordinator.Binding;
import io.ashlar.kv.coordinator.CompoundCall;
import io.ashlar.kv.coordinator.CountOperation;
import io.ashlar.kv.coordinator.ReadOperation;
import io.ashlar.kv.coordinator.ScanOperation;
import io.ashlar.kv.coordinator.UnreadableCellException;
import io.ashlar.kv.node.KvRuntime;
import io.ashlar.kv.protocol.Entries;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.version.Cell;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads all live cells of a bucket, page by page. Thread-safe; its methods block. */
final class Scanner {
  /** Small partitions are combined until a page has this many entries. */
  private static final int MIN_ENTRIES = 256;

  /**
   * A page.
   *
   * @param unreadable the stored keys whose reads fail, because their cells cannot be decoded
   * @param next the cursor of the next page, or an empty result on the last page
   */
  record Cells(SortedMap<byte[], Cell> cells, List<byte[]> unreadable, Optional<String> next) {}

  private final KvRuntime runtime;
  private final Binding binding;

  Scanner(KvRuntime runtime, Binding binding) {
    this.runtime = runtime;
    this.binding = binding;
  }

  /** Returns the bucket's definition. Call this only after a call on the bucket has succeeded. */
  Binding.Bound bound() {
    Binding.Bound bound = binding.resolve(runtime.topology());
    if (bound == null) {
      throw new KvException(
          "the cluster of the bucket " + binding.request.name() + " was replaced by a new one");
    }
    return bound;
  }

  /**
   * Returns the page at a cursor. A cursor is empty at the start. Later it is a partition number,
   * optionally followed by a dot and the last key read, in Base64.
   *
   * @param names converts a stored key to a text for an error message
   * @throws KvException if the page would lack a key, because its cell cannot be decoded
   */
  Cells next(String cursor, int quorum, Function<byte[], String> names) {
    Cells page;
    try (CompoundCall call = runtime.beginCompound()) {
      page = next(call, cursor, quorum);
    }
    if (!page.unreadable.isEmpty()) {
      throw new KvException(
          "a scan of %s has failed, because the replicas have an unreadable cell for the key %s: overwrite or delete it, using an empty context"
              .formatted(binding.request.name(), names.apply(page.unreadable.get(0))));
    }
    return page;
  }

  /** Returns the page at a cursor, including its unreadable keys, as a part of a larger call. */
  Cells next(CompoundCall call, String cursor, int quorum) {
    if (cursor.length() > 2 * KeyLayout.MAX_KEY_BYTES) {
      throw new IllegalArgumentException(
          "the cursor has "
              + cursor.length()
              + " characters, so it does not come from Page.next()");
    }
    int partition;
    byte[] after;
    try {
      String[] parts = cursor.split("\\.", 2);
      partition = cursor.isEmpty() ? 0 : Integer.parseUnsignedInt(parts[0]) & Integer.MAX_VALUE;
      after = parts.length == 1 ? null : Base64.getUrlDecoder().decode(parts[1]);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "cursor=" + cursor + ", must be empty or come from Page.next()", e);
    }
    SortedMap<byte[], Cell> cells = new TreeMap<>(Arrays::compareUnsigned);
    List<byte[]> unreadable = new ArrayList<>();
    long bytes = 0;
    while (cells.size() + unreadable.size() < MIN_ENTRIES && bytes < Entries.PAGE_BYTES) {
      ScanOperation.Result page = read(call, partition, after, quorum);
      cells.putAll(page.cells());
      unreadable.addAll(page.unreadable());
      bytes += page.cells().values().stream().mapToLong(cell -> cell.length).sum();
      after = page.isLast() ? null : KeyLayout.encoded(page.last());
      partition += page.isLast() ? 1 : 0;
      if (partition == page.partitions()) {
        return new Cells(cells, unreadable, Optional.empty());
      }
    }
    String key =
        after == null ? "" : "." + Base64.getUrlEncoder().withoutPadding().encodeToString(after);
    return new Cells(cells, unreadable, Optional.of(partition + key));
  }

  private ScanOperation.Result read(
      CompoundCall call, int partition, byte @Nullable [] after, int quorum) {
    ScanOperation.Result page =
        runtime.call(
            call.step(new ScanOperation(runtime.coordinator(), binding, partition, after, quorum)));
    try (CallWindow window = new CallWindow(runtime, call)) {
      for (byte[] key : page.undecided()) {
        window.add(
            () ->
                new ReadOperation(runtime.coordinator(), binding, KeyLayout.encoded(key), MAJORITY),
            read ->
                page.cells().compute(key, (unused, old) -> read.isLive() ? read.whole() : null));
      }
    }
    page.unreadable().removeIf(key -> tryRead(call, key, quorum, page.cells()));
    return page;
  }

  /** Adds a key's cell from the replicas that can decode it. Returns false if they are too few. */
  private boolean tryRead(CompoundCall call, byte[] key, int quorum, Map<byte[], Cell> cells) {
    ReadOperation read =
        new ReadOperation(runtime.coordinator(), binding, KeyLayout.encoded(key), quorum);
    try {
      ReadOperation.Result result = runtime.call(call.step(read));
      cells.compute(key, (unused, old) -> result.isLive() ? result.whole() : null);
      return true;
    } catch (UnreadableCellException e) {
      return false;
    }
  }

  /** Counts the values. Only partitions whose replicas differ, or have expired values, are read. */
  long size() {
    long[] size = {0};
    try (CompoundCall call = runtime.beginCompound();
        CallWindow window = new CallWindow(runtime, call)) {
      // Partition 0 is counted first, because the bucket's definition, and with it the number of
      // partitions, may be unknown until a call has succeeded.
      size[0] = sizeOf(call, 0, runtime.call(call.step(count(0))));
      int partitions = bound().topology().partitions();
      for (int next = 1; next < partitions; next++) {
        int partition = next;
        window.add(() -> count(partition), counted -> size[0] += sizeOf(call, partition, counted));
      }
    }
    return size[0];
  }

  private CountOperation count(int partition) {
    return new CountOperation(runtime.coordinator(), binding, partition);
  }

  private long sizeOf(CompoundCall call, int partition, OptionalLong counted) {
    if (counted.isPresent()) {
      return counted.getAsLong();
    }
    ScanOperation.Result page = read(call, partition, /* after= */ null, MAJORITY);
    long size = (long) page.cells().size() + page.unreadable().size();
    while (!page.isLast()) {
      page = read(call, partition, KeyLayout.encoded(page.last()), MAJORITY);
      size += page.cells().size() + page.unreadable().size();
    }
    return size;
  }
}
