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
import io.ashlar.kv.protocol.ScanOptions;
import io.ashlar.kv.version.Cell;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads all live cells of a bucket, page by page. Thread-safe; its methods block.
 *
 * <p>A page begins with one partition. Keys are spread evenly, so that partition tells how many
 * more would fill the page. These are requested together, and a small bucket takes two round trips.
 */
final class Scanner {
  /** Small partitions are combined until a page has this many entries. */
  static final int PAGE_ENTRIES = 256;

  /** The same for a caller that reads all pages, and so gains from fewer round trips. */
  static final int BULK_ENTRIES = 4_096;

  /** How many partitions are requested at a time. */
  private static final int MAX_LOOKAHEAD = 256;

  /** How many partitions {@link #size} reads at a time, if it cannot merely count them. */
  private static final int MAX_COUNTING_SCANS = 8;

  /**
   * A page.
   *
   * @param unreadable the stored keys whose reads fail, because their cells cannot be decoded
   * @param next the cursor of the next page, or an empty result on the last page
   */
  record Cells(
      List<Map.Entry<byte[], Cell>> cells, List<byte[]> unreadable, Optional<String> next) {}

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
   * @param minEntries the page ends at this many entries, or earlier if they are large
   * @param names converts a stored key to a text for an error message
   * @throws KvException if the page would lack a key, because its cell cannot be decoded
   */
  Cells next(String cursor, int quorum, int minEntries, Function<byte[], String> names) {
    Cells page;
    try (CompoundCall call = runtime.beginCompound()) {
      page = next(call, cursor, quorum, minEntries, ScanOptions.ENTRIES);
    }
    if (!page.unreadable.isEmpty()) {
      throw new KvException(
          "a scan of %s has failed, because the replicas have an unreadable cell for the key %s: overwrite or delete it, using an empty context"
              .formatted(binding.request.name(), names.apply(page.unreadable.get(0))));
    }
    return page;
  }

  /** Returns the page at a cursor, including its unreadable keys, as a part of a larger call. */
  Cells next(CompoundCall call, String cursor, int quorum, int minEntries, ScanOptions options) {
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
    return new PageReader(call, quorum, minEntries, options, partition, after).read();
  }

  /** Collects the partitions of one page. */
  private final class PageReader {
    private final CompoundCall call;
    private final int quorum;
    private final int minEntries;
    private final ScanOptions options;
    private final int firstPartition;
    private final List<Map.Entry<byte[], Cell>> cells = new ArrayList<>();
    private final List<byte[]> unreadable = new ArrayList<>();

    /** The responses for the partitions from {@link #partition} on that were requested early. */
    private final Queue<ScanOperation.Result> ahead = new ArrayDeque<>();

    private int partition;
    private byte @Nullable [] after;
    private long cellBytes;
    private long responseBytes;

    PageReader(
        CompoundCall call,
        int quorum,
        int minEntries,
        ScanOptions options,
        int partition,
        byte @Nullable [] after) {
      this.call = call;
      this.quorum = quorum;
      this.minEntries = minEntries;
      this.options = options;
      this.firstPartition = partition;
      this.partition = partition;
      this.after = after;
    }

    Cells read() {
      while (count() < minEntries && cellBytes < Entries.PAGE_BYTES) {
        ScanOperation.Result part = settle(call, nextPart(), quorum);
        cells.addAll(part.cells());
        unreadable.addAll(part.unreadable());
        cellBytes += part.cells().stream().mapToLong(entry -> entry.getValue().length).sum();
        responseBytes += part.responseBytes();
        after = part.isLast() ? null : KeyLayout.encoded(part.last());
        partition += part.isLast() ? 1 : 0;
        if (partition == part.partitions()) {
          return new Cells(cells, unreadable, Optional.empty());
        }
      }
      String key =
          after == null ? "" : "." + Base64.getUrlEncoder().withoutPadding().encodeToString(after);
      return new Cells(cells, unreadable, Optional.of(partition + key));
    }

    private int count() {
      return cells.size() + unreadable.size();
    }

    private ScanOperation.Result nextPart() {
      if (after == null && partition > firstPartition) {
        if (ahead.isEmpty()) {
          lookAhead();
        }
        ScanOperation.Result early = ahead.poll();
        if (early != null && early.isLast()) {
          return early;
        }
      }
      return runtime.call(call.step(scan(partition, after, quorum, options)));
    }

    /** Requests the partitions that should fill the page. They share the memory of two pages. */
    private void lookAhead() {
      int done = partition - firstPartition;
      long byEntries = (long) done * (minEntries - count()) / (count() + 1) + 1;
      long byBytes = (long) done * Entries.PAGE_BYTES / (responseBytes + 1);
      int left = Math.min(MAX_LOOKAHEAD, bound().topology().partitions() - partition);
      int wanted = (int) Math.min(left, Math.min(byEntries, byBytes));
      if (wanted < 2) {
        return;
      }
      ScanOptions limited = options.lookingAhead(2 * Entries.PAGE_BYTES / wanted);
      try (CallWindow window = new CallWindow(runtime, call)) {
        IntStream.range(partition, partition + wanted)
            .forEach(next ->
                window.add(() -> scan(next, /* after= */ null, quorum, limited), ahead::add));
      }
    }
  }

  private ScanOperation scan(
      int partition, byte @Nullable [] after, int quorum, ScanOptions options) {
    return new ScanOperation(runtime.coordinator(), binding, partition, after, quorum, options);
  }

  /** Reads the keys that a scan could not decide, and returns the corrected page. */
  private ScanOperation.Result settle(CompoundCall call, ScanOperation.Result page, int quorum) {
    int decided = page.cells().size();
    try (CallWindow window = new CallWindow(runtime, call)) {
      for (byte[] key : page.undecided()) {
        window.add(
            () ->
                new ReadOperation(runtime.coordinator(), binding, KeyLayout.encoded(key), MAJORITY),
            read -> addIfLive(page, key, read));
      }
    }
    page.unreadable().removeIf(key -> tryRead(call, key, quorum, page));
    if (page.cells().size() > decided) {
      page.cells().sort(Map.Entry.comparingByKey(KeyLayout.ORDER));
    }
    return page;
  }

  private static void addIfLive(ScanOperation.Result page, byte[] key, ReadOperation.Result read) {
    if (read.isLive()) {
      page.cells().add(Map.entry(key, read.whole()));
    }
  }

  /** Adds a key's cell from the replicas that can decode it. Returns false if they are too few. */
  private boolean tryRead(CompoundCall call, byte[] key, int quorum, ScanOperation.Result page) {
    Supplier<ReadOperation> read =
        () ->
            call.step(
                new ReadOperation(runtime.coordinator(), binding, KeyLayout.encoded(key), quorum));
    try {
      addIfLive(page, key, runtime.read(read));
      return true;
    } catch (UnreadableCellException e) {
      return false;
    }
  }

  /** Counts the values. Where the replicas of a partition differ, it merges their keys. */
  long size() {
    long[] size = {0};
    List<Integer> differing = new ArrayList<>();
    ObjIntConsumer<OptionalLong> onCount =
        (counted, partition) ->
            counted.ifPresentOrElse(count -> size[0] += count, () -> differing.add(partition));
    try (CompoundCall call = runtime.beginCompound()) {
      // Partition 0 is counted first, because the bucket's definition, and with it the number of
      // partitions, may be unknown until a call has succeeded.
      onCount.accept(runtime.call(call.step(count(0))), 0);
      try (CallWindow window = new CallWindow(runtime, call)) {
        IntStream.range(1, bound().topology().partitions())
            .forEach(
                next -> window.add(() -> count(next), counted -> onCount.accept(counted, next)));
      }
      try (CallWindow window = new CallWindow(runtime, call, MAX_COUNTING_SCANS)) {
        for (int partition : differing) {
          window.add(
              () -> scan(partition, /* after= */ null, MAJORITY, ScanOptions.KEYS),
              first -> size[0] += countFrom(call, partition, first));
        }
      }
    }
    return size[0];
  }

  private CountOperation count(int partition) {
    return new CountOperation(runtime.coordinator(), binding, partition);
  }

  /** Counts the keys of a partition's first page, and of those that follow it. */
  private long countFrom(CompoundCall call, int partition, ScanOperation.Result first) {
    long size = 0;
    Queue<ScanOperation.Result> pages = new ArrayDeque<>(List.of(first));
    while (!pages.isEmpty()) {
      ScanOperation.Result page = settle(call, pages.remove(), MAJORITY);
      size += page.cells().size() + page.unreadable().size();
      if (!page.isLast()) {
        byte[] after = KeyLayout.encoded(page.last());
        // A window retries if the scans of other partitions have taken the memory.
        try (CallWindow window = new CallWindow(runtime, call)) {
          window.add(() -> scan(partition, after, MAJORITY, ScanOptions.KEYS), pages::add);
        }
      }
    }
    return size;
  }
}
