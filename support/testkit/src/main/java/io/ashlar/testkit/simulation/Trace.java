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
  private static final int MIN_CAPACITY = 512;
  private static final int MAX_LANDMARKS = 256;

  /** The source or target of an event that has no such node. */
  static final int NO_NODE = -1;

  private final Simulation simulation;
  private final int capacity;
  private final long until;

  /** The most recent notes, faults, and node starts and crashes. */
  private final Deque<Line> landmarks = new ArrayDeque<>();

  // A ring buffer of the most recent events, with one array for each field of an event.
  private TraceKind[] kinds;
  private int[] sources;
  private int[] targets;
  private long[] times;
  private long[] numbers;
  private long[] sizes;
  private @Nullable String[] texts;
  private byte @Nullable [][] payloads;
  private @Nullable Function<byte[], String> describer;
  private long count;
  private long recorded;
  private long hash = MULTIPLIER;

  /** An event's time, for sorting, and its text, which is formatted only when a report needs it. */
  private record Line(long time, Supplier<String> text) {}

  /**
   * Creates an empty trace.
   *
   * @param until the last instant whose events are kept as text
   */
  Trace(Simulation simulation, int capacity, long until) {
    this.simulation = simulation;
    this.capacity = Math.max(MIN_CAPACITY, Integer.highestOneBit(capacity));
    this.until = until;
    this.kinds = new TraceKind[MIN_CAPACITY];
    this.sources = new int[MIN_CAPACITY];
    this.targets = new int[MIN_CAPACITY];
    this.times = new long[MIN_CAPACITY];
    this.numbers = new long[MIN_CAPACITY];
    this.sizes = new long[MIN_CAPACITY];
    this.texts = new String[MIN_CAPACITY];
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
    add(TraceKind.NOTE, NO_NODE, NO_NODE, 0, 0, text);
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
   * {@return the most recent messages and connection events, oldest first, one line each}
   *
   * @param limit the maximum number of lines. By default, the trace retains only the last 512
   *     events
   */
  public List<String> messages(int limit) {
    return last(limit, TraceKind::isOfNetwork);
  }

  /**
   * {@return the most recent notes, faults, and node starts and crashes, oldest first, one line
   * each} The trace retains the last 256 of these, regardless of the number of messages.
   *
   * @param limit the maximum number of lines
   */
  public List<String> notes(int limit) {
    List<Line> lines = List.copyOf(landmarks);
    return sorted(lines.subList(Math.max(0, lines.size() - limit), lines.size()));
  }

  private List<String> last(int limit, Predicate<TraceKind> shown) {
    List<Line> lines = new ArrayList<>();
    long oldest = Math.max(0, recorded - times.length);
    for (long i = recorded - 1; i >= oldest && lines.size() < limit; i--) {
      if (shown.test(kinds[slot(i)])) {
        String text = line(i);
        lines.add(0, new Line(times[slot(i)], () -> text));
      }
    }
    return sorted(lines);
  }

  /**
   * Sorts lines by time. A task that waits for a disk runs ahead of the simulation's clock, so
   * events are not always recorded in time order.
   */
  private static List<String> sorted(Collection<Line> lines) {
    return lines.stream()
        .sorted(Comparator.comparingLong(Line::time))
        .map(line -> line.text().get())
        .toList();
  }

  /**
   * Returns the index of the first differing event that both traces retain, or -1 if none differs.
   */
  long firstDifference(Trace other) {
    long from = Math.max(0, Math.max(recorded - times.length, other.recorded - other.times.length));
    long to = Math.min(recorded, other.recorded);
    for (long i = from; i < to; i++) {
      if (!line(i).equals(other.line(i))) {
        return i;
      }
    }
    return recorded == other.recorded ? -1 : to;
  }

  /** Formats the event with an index. If the event has occurred, it must still be retained. */
  String line(long index) {
    if (index >= recorded) {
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
            describePayload(payload));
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

  /** Describes a message. An exception is caught so that it cannot hide the test's own failure. */
  private String describePayload(byte[] payload) {
    try {
      return describer == null ? "" : describer.apply(payload);
    } catch (RuntimeException e) {
      return payload.length + " B, not described: " + e;
    }
  }

  void describeMessages(Function<byte[], String> newDescriber) {
    describer = newDescriber;
    payloads = new byte[times.length][];
  }

  void task(@Nullable SimulatedNode node) {
    add(TraceKind.TASK, node == null ? NO_NODE : node.index(), NO_NODE, 0, 0, null);
  }

  void link(TraceKind kind, Link link, long number, int size) {
    add(kind, link.from().index(), link.to().index(), number, size, null);
  }

  /** Records a message that a node sends, and adds its bytes to the hash. */
  void sent(TraceKind kind, Link link, long number, byte[] bytes) {
    hashBytes(bytes);
    arrived(kind, link, number, bytes);
  }

  /** Records a message that arrives at a node. Its bytes were hashed when it was sent. */
  void arrived(TraceKind kind, Link link, long number, byte[] bytes) {
    link(kind, link, number, bytes.length);
    if (payloads != null && simulation.now() <= until) {
      payloads[slot(recorded - 1)] = bytes.clone();
    }
  }

  void add(TraceKind kind, int source, int target, long number, long size, @Nullable String text) {
    if (text != null) {
      hashText(text);
    }
    long time = simulation.now();
    long h = mix(hash, kind.code());
    h = mix(h, time);
    h = mix(h, (long) source << 32 ^ target);
    h = mix(h, number);
    hash = mix(h, size);
    count++;
    if (time > until) {
      return;
    }
    int slot = slot(recorded);
    if (slot == 0 && recorded > 0 && times.length < capacity) {
      grow();
      slot = slot(recorded);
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
    recorded++;
    if (kind.isLandmark()) {
      addLandmark(new Line(time, () -> text(kind, source, target, time, number, size, text)));
    }
  }

  /** Adds a line to the {@link #notes} without hashing it, so its text may differ between runs. */
  void remark(String text) {
    if (simulation.now() <= until) {
      long time = simulation.now();
      addLandmark(new Line(time, () -> Durations.format(time) + "  " + text));
    }
  }

  private void addLandmark(Line landmark) {
    if (landmarks.size() == MAX_LANDMARKS) {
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
      h = mix(h, (long) LONGS.get(bytes, i));
    }
    for (; i < bytes.length; i++) {
      h = mix(h, bytes[i]);
    }
    hash = h;
  }

  private void hashText(String text) {
    long h = hash;
    for (int i = 0; i < text.length(); i++) {
      h = mix(h, text.charAt(i));
    }
    hash = h;
  }

  private static long mix(long hash, long value) {
    long h = (hash ^ value) * MULTIPLIER;
    return h ^ (h >>> 32);
  }
}
