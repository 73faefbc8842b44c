package io.ashlar.testkit.simulation;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The events of a simulation in order: a hash of all of them and the text of the most recent ones.
 *
 * <p>The hash covers each event's kind, instant, nodes, numbers and bytes, and nothing that could
 * differ between two JVMs (no {@code hashCode} of an object, no address, no floating point). Two
 * runs with the same hash took the same schedule; a test that compares the hash with a constant
 * notices when the schedule changes with the JDK.
 *
 * <p>Notes, faults and node starts and crashes are stored separately from messages, which would
 * otherwise push them out. Adding a message costs a few multiplications and allocates nothing.
 */
public final class Trace {
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final long MULTIPLIER = 0x9e3779b97f4a7c15L;
  private static final int SMALLEST = 512;
  private static final int KEPT_LANDMARKS = 256;

  private final Simulation simulation;
  private final int capacity;
  private final long until;
  private final Deque<Line> landmarks = new ArrayDeque<>();
  private TraceKind[] kinds;
  private int[] sources;
  private int[] targets;
  private long[] times;
  private long[] numbers;
  private long[] sizes;
  private @Nullable String[] texts;
  private byte @Nullable [][] payloads;
  private @Nullable Function<byte[], String> description;
  private long count;
  private long kept;
  private long hash = MULTIPLIER;

  /** One event as text, which is made when a report shows it, with its time to sort by. */
  private record Line(long time, Supplier<String> text) {}

  /**
   * Creates an empty trace.
   *
   * @param until the last instant whose events are kept as text
   */
  Trace(Simulation simulation, int capacity, long until) {
    this.simulation = simulation;
    this.capacity = Math.max(SMALLEST, Integer.highestOneBit(capacity));
    this.until = until;
    this.kinds = new TraceKind[SMALLEST];
    this.sources = new int[SMALLEST];
    this.targets = new int[SMALLEST];
    this.times = new long[SMALLEST];
    this.numbers = new long[SMALLEST];
    this.sizes = new long[SMALLEST];
    this.texts = new String[SMALLEST];
  }

  /**
   * Returns the hash of all events so far.
   *
   * @return 64 bits, the same for the same schedule on every JVM
   */
  public long hash() {
    return hash;
  }

  /**
   * Returns how many events there were.
   *
   * @return the number of events, at least 0
   */
  public long count() {
    return count;
  }

  /**
   * Adds a note from the test or the system under test. The note becomes part of the hash, so you
   * can use it to check that internal state is reproducible too.
   *
   * @param text what happened; must not contain anything that differs between runs
   */
  public void note(String text) {
    simulation.requireOwner();
    add(TraceKind.NOTE, -1, -1, 0, 0, text);
  }

  /**
   * {@return the most recent events, oldest first, one line each} Executed tasks are part of the
   * hash, but are left out here.
   *
   * @param limit the maximum number of lines. By default, the trace retains only the last 512
   *     events
   */
  public List<String> last(int limit) {
    return last(limit, kind -> kind != TraceKind.TASK);
  }

  /**
   * {@return the most recent messages and events of connections, oldest first, one line each}
   *
   * @param limit the maximum number of lines. By default, the trace retains only the last 512
   *     events
   */
  public List<String> messages(int limit) {
    return last(limit, TraceKind::isOfNetwork);
  }

  /**
   * {@return the most recent notes, faults, and starts and crashes of nodes, oldest first, one line
   * each} However many messages there were since, the last 256 of these are kept.
   *
   * @param limit how many lines at most
   */
  public List<String> notes(int limit) {
    List<Line> lines = List.copyOf(landmarks);
    return sorted(lines.subList(Math.max(0, lines.size() - limit), lines.size()));
  }

  private List<String> last(int limit, Predicate<TraceKind> shown) {
    List<Line> lines = new ArrayList<>();
    long oldest = Math.max(0, kept - times.length);
    for (long i = kept - 1; i >= oldest && lines.size() < limit; i--) {
      if (shown.test(kinds[slot(i)])) {
        String text = line(i);
        lines.add(0, new Line(times[slot(i)], () -> text));
      }
    }
    return sorted(lines);
  }

  /** An event that waits for a disk runs ahead of the others, so its lines may come too early. */
  private static List<String> sorted(Collection<Line> lines) {
    return lines.stream()
        .sorted(Comparator.comparingLong(Line::time))
        .map(line -> line.text().get())
        .toList();
  }

  /** The number of the first event that both traces still hold and that differs; -1 if none. */
  long firstDifference(Trace other) {
    long from = Math.max(0, Math.max(kept - times.length, other.kept - other.times.length));
    long to = Math.min(kept, other.kept);
    for (long i = from; i < to; i++) {
      if (!line(i).equals(other.line(i))) {
        return i;
      }
    }
    return kept == other.kept ? -1 : to;
  }

  /** The text of an event, which must still be held if it has happened at all. */
  String line(long index) {
    if (index >= kept) {
      return "(the run had ended)";
    }
    int slot = slot(index);
    byte[] payload = payloads == null ? null : payloads[slot];
    return payload == null
        ? text(
            kinds[slot],
            sources[slot],
            targets[slot],
            times[slot],
            numbers[slot],
            sizes[slot],
            texts[slot])
        : text(
            kinds[slot],
            sources[slot],
            targets[slot],
            times[slot],
            numbers[slot],
            0,
            described(payload));
  }

  private String text(
      TraceKind kind,
      int source,
      int target,
      long time,
      long number,
      long size,
      @Nullable String remark) {
    StringBuilder text = new StringBuilder(Durations.format(time));
    text.append("  ");
    if (source >= 0) {
      text.append(simulation.nodeName(source)).append(' ');
    }
    if (target >= 0) {
      text.append("> ").append(simulation.nodeName(target)).append(' ');
    }
    kind.describe(text, number, size, remark);
    return text.toString();
  }

  /** A description that fails must not hide the failure that is being reported. */
  private String described(byte[] payload) {
    try {
      return description == null ? "" : description.apply(payload);
    } catch (RuntimeException e) {
      return payload.length + " B, not described: " + e;
    }
  }

  void describeMessages(Function<byte[], String> newDescription) {
    description = newDescription;
    payloads = new byte[times.length][];
  }

  void task(@Nullable SimulatedNode node) {
    add(TraceKind.TASK, node == null ? -1 : node.index(), -1, 0, 0, null);
  }

  void link(TraceKind kind, Link link, long number, int size) {
    add(kind, link.from().index(), link.to().index(), number, size, null);
  }

  /** Adds bytes that leave a node; they are part of the hash. */
  void sent(TraceKind kind, Link link, long number, byte[] bytes) {
    hashBytes(bytes);
    arrived(kind, link, number, bytes);
  }

  /** Adds bytes that arrive at a node. */
  void arrived(TraceKind kind, Link link, long number, byte[] bytes) {
    link(kind, link, number, bytes.length);
    if (payloads != null && simulation.now() <= until) {
      payloads[slot(kept - 1)] = bytes.clone();
    }
  }

  void add(TraceKind kind, int source, int target, long number, long size, @Nullable String text) {
    if (text != null) {
      hashText(text);
    }
    long time = simulation.now();
    long h = step(hash, kind.code());
    h = step(h, time);
    h = step(h, (long) source << 32 ^ target);
    h = step(h, number);
    hash = step(h, size);
    count++;
    if (time > until) {
      return;
    }
    int slot = slot(kept);
    if (slot == 0 && kept > 0 && times.length < capacity) {
      grow();
      slot = slot(kept);
    }
    kinds[slot] = kind;
    sources[slot] = source;
    targets[slot] = target;
    times[slot] = time;
    numbers[slot] = number;
    sizes[slot] = size;
    texts[slot] = text;
    if (payloads != null) {
      payloads[slot] = null;
    }
    kept++;
    if (kind.isLandmark()) {
      keep(new Line(time, () -> text(kind, source, target, time, number, size, text)));
    }
  }

  /** Adds a line to the landmarks that is no event: its text may differ between two runs. */
  void remark(String text) {
    if (simulation.now() <= until) {
      long time = simulation.now();
      keep(new Line(time, () -> Durations.format(time) + "  " + text));
    }
  }

  private void keep(Line landmark) {
    if (landmarks.size() == KEPT_LANDMARKS) {
      landmarks.removeFirst();
    }
    landmarks.addLast(landmark);
  }

  private int slot(long index) {
    return (int) index & (times.length - 1);
  }

  private void grow() {
    int length = times.length * 2;
    kinds = Arrays.copyOf(kinds, length);
    sources = Arrays.copyOf(sources, length);
    targets = Arrays.copyOf(targets, length);
    times = Arrays.copyOf(times, length);
    numbers = Arrays.copyOf(numbers, length);
    sizes = Arrays.copyOf(sizes, length);
    texts = Arrays.copyOf(texts, length);
    payloads = payloads == null ? null : Arrays.copyOf(payloads, length);
  }

  private void hashBytes(byte[] bytes) {
    long h = hash;
    int i = 0;
    for (; i <= bytes.length - Long.BYTES; i += Long.BYTES) {
      h = step(h, (long) LONGS.get(bytes, i));
    }
    for (; i < bytes.length; i++) {
      h = step(h, bytes[i]);
    }
    hash = h;
  }

  private void hashText(String text) {
    long h = hash;
    for (int i = 0; i < text.length(); i++) {
      h = step(h, text.charAt(i));
    }
    hash = h;
  }

  private static long step(long hash, long value) {
    long h = (hash ^ value) * MULTIPLIER;
    return h ^ (h >>> 32);
  }
}
