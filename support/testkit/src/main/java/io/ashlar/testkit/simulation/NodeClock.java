package io.ashlar.testkit.simulation;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.LongSupplier;

/**
 * The clocks of one node: a monotonic one in nanoseconds and a wall clock, both with the errors of
 * real clocks.
 *
 * <ul>
 *   <li>The <b>rate</b> may be off by parts per million (quartz: up to 200; a broken virtual
 *       machine: anything). Timers of the node follow its rate. If several timers fall on the same
 *       nanosecond of virtual time, they fire in the order they were set.
 *   <li>The wall clock may <b>jump</b> either way (for example, when NTP or an operator sets it).
 *       The monotonic clock does not.
 *   <li>Both may be <b>suspended</b> (a virtual machine frozen or moved). When they resume, or when
 *       the node restarts, they continue from where they stopped.
 * </ul>
 *
 * <p>The monotonic clock starts at an arbitrary, often negative number that differs in each
 * incarnation of the node, as {@code System.nanoTime()} may. That exposes code that compares two
 * nodes' tickers or persists a reading. All arithmetic is on integers, hence the same on every JVM.
 *
 * <p>Usable on the simulation's thread only.
 */
public final class NodeClock implements InstantSource {
  private static final long MILLION = 1_000_000;

  private final Simulation simulation;
  private final SimulatedNode node;
  private final Instant epoch;

  /** The arbitrary offset of the monotonic clock in this incarnation. */
  private long origin;

  // The virtual time and this clock's reading when its rate last changed.
  private long trueBase;
  private long localBase;
  private long driftPpm;
  private boolean suspended;
  private Duration jumped = Duration.ZERO;

  /**
   * The latest reading of the monotonic clock. A thread that has waited for its disk is ahead of
   * the other threads of its node, and must not make the clock go backwards for them.
   */
  private long latest = Long.MIN_VALUE;

  NodeClock(Simulation simulation, SimulatedNode node, Instant epoch) {
    this.simulation = simulation;
    this.node = node;
    this.epoch = epoch;
    this.trueBase = simulation.now();
    this.localBase = simulation.now();
  }

  /**
   * Returns the monotonic clock as a ticker that you can pass to the code under test.
   *
   * @return a supplier of nanoseconds from an arbitrary origin
   */
  public LongSupplier ticker() {
    return this::nanoTime;
  }

  /**
   * Reads the monotonic clock.
   *
   * @return nanoseconds from an arbitrary origin
   */
  public long nanoTime() {
    simulation.requireOwner();
    latest = Math.max(latest, localNow());
    return origin + latest;
  }

  @Override
  public Instant instant() {
    simulation.requireOwner();
    return epoch.plus(jumped).plusNanos(localNow());
  }

  /**
   * Sets how much faster or slower than true time the clock runs from now on.
   *
   * @param partsPerMillion what the clock gains, from -900,000 (a tenth of the right rate) to
   *     9,000,000 (ten times the right rate); 0 means no drift
   */
  public void setDrift(long partsPerMillion) {
    if (partsPerMillion < -900_000 || partsPerMillion > 9_000_000) {
      throw new IllegalArgumentException(
          "partsPerMillion=" + partsPerMillion + ", must be in [-900000, 9000000]");
    }
    simulation.requireOwner();
    rebase();
    driftPpm = partsPerMillion;
    simulation.clockChanged(node);
  }

  /**
   * Sets the wall clock forward or back.
   *
   * @param distance how far, negative for back
   */
  public void jump(Duration distance) {
    simulation.requireOwner();
    jumped = jumped.plus(distance);
  }

  /**
   * Stops both clocks, and with them the node's timers, until {@link #resume} or the node's next
   * start. Does nothing if they are stopped already.
   */
  public void suspend() {
    simulation.requireOwner();
    rebase();
    suspended = true;
    simulation.clockChanged(node);
  }

  /** Resumes both clocks from where they stopped. Does nothing if they run. */
  public void resume() {
    simulation.requireOwner();
    rebase();
    suspended = false;
    simulation.clockChanged(node);
  }

  @Override
  public String toString() {
    return "NodeClock["
        + node.name()
        + ", "
        + epoch.plus(jumped).plusNanos(localNow())
        + ", drift "
        + driftPpm
        + " ppm"
        + (suspended ? ", suspended]" : "]");
  }

  /** How far the wall clock has been set forward or back in all. */
  Duration jumped() {
    return jumped;
  }

  /** Starts the clocks, the monotonic one from a new origin: the machine has booted. */
  void boot(long newOrigin) {
    origin = newOrigin;
    latest = Long.MIN_VALUE;
    if (suspended) {
      resume();
    }
  }

  /** Nanoseconds that have passed on this clock since the simulation began. */
  long localNow() {
    if (suspended) {
      return localBase;
    }
    long elapsed = simulation.now() - trueBase;
    return localBase
        + elapsed
        + elapsed / MILLION * driftPpm
        + Math.floorDiv(elapsed % MILLION * driftPpm, MILLION);
  }

  /** Returns the earliest virtual time at which {@link #localNow} reaches {@code local}. */
  long trueTimeOf(long local) {
    long missing = local - localNow();
    if (missing <= 0) {
      return simulation.now();
    }
    if (suspended) {
      return EventQueue.NEVER;
    }
    // The clock advances by (million + ppm) nanoseconds in each million true ones. Convert whole
    // millions exactly and round the remainder up. Count from the base, as localNow does, so that
    // both conversions round consistently.
    long perMillion = MILLION + driftPpm;
    long distance = local - localBase;
    long rest = Math.floorMod(distance, perMillion) * MILLION;
    return trueBase
        + Math.floorDiv(distance, perMillion) * MILLION
        + Math.floorDiv(rest + perMillion - 1, perMillion);
  }

  private void rebase() {
    localBase = localNow();
    trueBase = simulation.now();
  }
}
