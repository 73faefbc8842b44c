package io.ashlar.testkit.simulation;

import io.ashlar.testkit.random.SeededRandom;
import java.util.ArrayDeque;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * One direction of a connection, modeled as a FIFO queue of segments.
 *
 * <p>The order is kept by construction: there is one event for the whole queue, due when its head
 * arrives. If a partition or a powered-off machine blocks the first segment, it is retransmitted
 * with exponential backoff, and those behind it wait; after {@link #MAX_RETRIES} the sender gives
 * up, as TCP does. A head that does not fit into the receiver's window stays until there is
 * capacity.
 */
final class Pipe extends Event {
  private static final long FIRST_RETRY_NANOS = 200_000_000;
  private static final long MAX_RETRY_NANOS = 3_200_000_000L;
  private static final int MAX_CONNECT_RETRIES = 3;
  private static final int MAX_RETRIES = 9;
  private static final int MAX_SEGMENT_BYTES = 1 << 14;
  private static final byte[] NONE = {};

  /** The connect timeout: the sum of the backoff delays of the first attempt and all retries. */
  static final long CONNECT_TIMEOUT_NANOS = FIRST_RETRY_NANOS * ((2L << MAX_CONNECT_RETRIES) - 1);

  enum Kind {
    CONNECT,
    ACCEPT,
    REFUSE,
    DATA,
    FIN,
    RESET
  }

  private static final class Segment {
    final Kind kind;
    final byte[] bytes;
    final int port;
    final long due;

    Segment(Kind kind, byte[] bytes, int port, long due) {
      this.kind = kind;
      this.bytes = bytes;
      this.port = port;
      this.due = due;
    }
  }

  private final Simulation simulation;
  private final Link link;
  private final SimulatedConnection source;
  private final SeededRandom random;
  private final ArrayDeque<Segment> segments = new ArrayDeque<>();
  private long lastDue;
  private int retries;
  private boolean scheduled;
  private long unsent;

  /** Whether the head waits for capacity at the receiver. */
  private boolean stalled;

  /** Whether the sending machine has lost power: nothing is sent again. */
  private boolean unplugged;

  Pipe(Simulation simulation, Link link, SimulatedConnection source, SeededRandom random) {
    this.simulation = simulation;
    this.link = link;
    this.source = source;
    this.random = random;
    this.node = link.to();
  }

  Link link() {
    return link;
  }

  void connect(int port) {
    add(Kind.CONNECT, NONE, port);
  }

  void send(Kind kind) {
    add(kind, NONE, 0);
  }

  /** Over a link with limited bandwidth, a long write arrives gradually, as it does with TCP. */
  void send(Kind kind, byte[] bytes) {
    if (bytes.length <= MAX_SEGMENT_BYTES
        || simulation.network().effective(link).bytesPerSecond() == 0) {
      add(kind, bytes, 0);
      return;
    }
    for (int from = 0; from < bytes.length; from += MAX_SEGMENT_BYTES) {
      add(
          kind,
          Arrays.copyOfRange(bytes, from, Math.min(bytes.length, from + MAX_SEGMENT_BYTES)),
          0);
    }
  }

  /** Drops all segments and resets the other side. */
  void abort() {
    dropSegments();
    add(Kind.RESET, NONE, 0);
  }

  /** Drops all segments. */
  void dropSegments() {
    segments.clear();
    unsent = 0;
    retries = 0;
    stalled = false;
    source.drained();
  }

  /** The sending machine has lost power: only segments that are in flight still arrive. */
  void unplug() {
    unplugged = true;
    if (retries > 0 || stalled) {
      dropSegments();
    }
  }

  /** The sending machine has power again. */
  void plugIn() {
    unplugged = false;
  }

  /** The receiver has capacity again. */
  void resume() {
    if (stalled) {
      stalled = false;
      scheduleHead();
    }
  }

  /** Returns the number of bytes that the receiving machine has not accepted yet. */
  long unsent() {
    return unsent;
  }

  /** Whether no segment is left. */
  boolean isEmpty() {
    return segments.isEmpty();
  }

  private void add(Kind kind, byte[] bytes, int port) {
    LinkConditions conditions = simulation.network().effective(link);
    long due = link.arrival(simulation.now(), bytes.length, conditions, random);
    if (random.nextDouble() < conditions.loss()) {
      due += FIRST_RETRY_NANOS;
    }
    lastDue = Math.max(lastDue, due);
    segments.add(new Segment(kind, bytes, port, lastDue));
    unsent += bytes.length;
    scheduleHead();
  }

  private void scheduleHead() {
    Segment head = segments.peek();
    if (head != null && !scheduled && !stalled) {
      scheduled = true;
      simulation.schedule(Math.max(simulation.now(), head.due), this);
    }
  }

  @Override
  void droppedByCrash() {
    simulation.schedule(simulation.now(), this);
  }

  @Override
  public void run() {
    if (link.isPaused()) {
      link.hold(this);
      return;
    }
    scheduled = false;
    Segment head = segments.peek();
    if (head == null) {
      return;
    }
    if (head.due > simulation.now()) {
      scheduleHead();
    } else if (link.isCut() || !link.to().hasPower()) {
      retry(head);
    } else if (source.peer() != null && source.peer().isFull(head.kind)) {
      stalled = true;
    } else {
      retries = 0;
      segments.remove();
      unsent -= head.bytes.length;
      try {
        arrive(head);
      } finally {
        scheduleHead();
        source.drained();
      }
    }
  }

  private void retry(Segment head) {
    if (unplugged) {
      dropSegments();
      return;
    }
    retries++;
    simulation.trace().link(TraceKind.RETRY, link, retries, 0);
    if (retries > (head.kind == Kind.CONNECT ? MAX_CONNECT_RETRIES : MAX_RETRIES)) {
      dropSegments();
      source.end(ConnectionHandler.End.TIMED_OUT);
      return;
    }
    long wait = Math.min(MAX_RETRY_NANOS, FIRST_RETRY_NANOS << (retries - 1));
    scheduled = true;
    simulation.schedule(simulation.now() + wait, this);
  }

  private void arrive(Segment segment) {
    if (segment.kind == Kind.CONNECT) {
      SimulatedConnection.accept(simulation, source, segment.port);
      return;
    }
    @Nullable SimulatedConnection target = source.peer();
    if (target == null) {
      return;
    }
    if (!target.isOpen()) {
      if (segment.kind == Kind.DATA || segment.kind == Kind.ACCEPT) {
        target.rejectSegment();
      }
      return;
    }
    switch (segment.kind) {
      case ACCEPT -> target.established();
      case DATA -> target.received(segment.bytes);
      case FIN -> target.receivedEnd(ConnectionHandler.End.CLOSED_BY_PEER);
      case REFUSE -> target.receivedEnd(ConnectionHandler.End.REFUSED);
      default -> target.receivedEnd(ConnectionHandler.End.RESET);
    }
  }
}
