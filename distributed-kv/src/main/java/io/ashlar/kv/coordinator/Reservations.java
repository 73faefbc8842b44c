package io.ashlar.kv.coordinator;

import io.ashlar.kv.link.Neighbor;
import io.ashlar.kv.protocol.Swap;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a slow conditional write from starving. A write that has lost returns only after its caller
 * has computed a new value, and a faster rival would have changed the key again by then. Confined
 * to the event loop.
 *
 * <ol>
 *   <li>When a write loses, the {@link Proposer} notes the time. When its retry arrives, the
 *       proposer knows the caller's <i>turnaround</i>: a round trip, plus the time of its
 *       functions.
 *   <li>If the retry loses too, the key is reserved for the next one, and other writes wait. Of
 *       several losers in one batch, the one with the most retries gets the reservation.
 *   <li>When that retry arrives, it is proposed in one batch with the writes that have waited.
 *   <li>If further updates have queued up behind it, their write counts as a retry from the start.
 *       A steady stream thus runs its functions twice for each write, instead of three times.
 * </ol>
 *
 * <p>A caller may never return, because it has died or given up, so a reservation expires after
 * twice the turnaround. Nothing is remembered for longer than {@link #MAX_WAIT_FRACTION} of the
 * timeout. Reads never wait, and safety does not depend on any of this.
 */
final class Reservations {
  /**
   * Leaves time for the longest {@link Evaluation} whose functions each take at most a tenth of the
   * timeout. A write that has waited this long still has most of its own timeout left.
   */
  private static final double MAX_WAIT_FRACTION = 0.4;

  /** The next retry may be slower than the last, because further updates have joined it. */
  private static final int TURNAROUNDS_PER_RESERVATION = 2;

  /** How long before its deadline a waiting write is rejected: two ticks of the event loop. */
  private static final long NOTICE_NANOS = TimeUnit.MILLISECONDS.toNanos(40);

  /** The turnaround of a first attempt, or of a retry that is too slow for a reservation. */
  private static final long UNKNOWN_TURNAROUND = -1;

  /** Identifies one attempt of a write, as far as the proposer can tell. */
  private record Attempt(ByteBuffer key, Neighbor sender, int retries) {
    static Attempt of(ForwardedCall call) {
      return new Attempt(ByteBuffer.wrap(call.key()), call.sender(), call.swap().retries());
    }

    Attempt next() {
      return new Attempt(key, sender, retries + 1);
    }
  }

  private record Reservation(Attempt holder, long endNanos, List<ForwardedCall> waiting) {
    boolean hasExpired(long now) {
      return now - endNanos >= 0;
    }
  }

  private final long maxWaitNanos;

  /**
   * For each retry that may arrive, the time at which the attempt before it ended. Oldest first.
   */
  private final Map<Attempt, Long> responseNanos = new LinkedHashMap<>();

  private final Map<ByteBuffer, Reservation> reservations = new HashMap<>();

  Reservations(long timeoutNanos) {
    maxWaitNanos = (long) (timeoutNanos * MAX_WAIT_FRACTION);
  }

  /**
   * Returns the turnaround of a call that has just arrived, for {@link
   * ForwardedCall#turnaroundNanos}.
   */
  long turnaroundOf(byte[] key, Neighbor sender, Swap swap, long now) {
    Long endedNanos = responseNanos.get(new Attempt(ByteBuffer.wrap(key), sender, swap.retries()));
    return endedNanos == null ? UNKNOWN_TURNAROUND : now - endedNanos;
  }

  /** Notes that the condition of a write has failed. Called in the order of the write's batch. */
  void onLost(ForwardedCall call, long now) {
    Attempt retry = Attempt.of(call).next();
    expect(retry, now);
    if (call.turnaroundNanos() != UNKNOWN_TURNAROUND) {
      long waitNanos = Math.min(TURNAROUNDS_PER_RESERVATION * call.turnaroundNanos(), maxWaitNanos);
      reservations.putIfAbsent(
          retry.key, new Reservation(retry, now + waitNanos, new ArrayList<>()));
    }
  }

  /** Notes that a write has been applied. */
  void onWon(ForwardedCall call, long now) {
    int retries = retriesAfterWin(call.swap().retries());
    if (retries > 0) {
      expect(new Attempt(ByteBuffer.wrap(call.key()), call.sender(), retries), now);
    }
  }

  /**
   * Returns the retries with which the next write of a queue begins. If the last one has needed a
   * reservation, the next one gets its own after a single loss.
   */
  static int retriesAfterWin(int retries) {
    return retries >= 2 ? 1 : 0;
  }

  private void expect(Attempt retry, long now) {
    responseNanos.remove(retry); // Replacing an entry would not move it to the end.
    responseNanos.put(retry, now);
  }

  boolean isReserved(byte[] key) {
    return reservations.containsKey(ByteBuffer.wrap(key));
  }

  /**
   * Lets a write wait until the reservation of its key ends, or returns false if the write is about
   * to expire first. Only a rejection in time tells its caller that it had no effect. The key must
   * be reserved.
   */
  boolean tryAddWaiting(ForwardedCall call, long now) {
    Reservation reservation = Objects.requireNonNull(reservations.get(ByteBuffer.wrap(call.key())));
    if (call.swap().isOverdue(reservation.endNanos) && call.swap().isOverdue(now + NOTICE_NANOS)) {
      return false;
    }
    reservation.waiting.add(call);
    return true;
  }

  /**
   * Ends the reservation of a call's key, if it was made for that call or has expired. Returns the
   * writes that have waited.
   */
  List<ForwardedCall> releaseFor(ForwardedCall call, long now) {
    Attempt attempt = Attempt.of(call);
    Reservation reservation = reservations.get(attempt.key);
    if (reservation == null
        || !(reservation.holder.equals(attempt) || reservation.hasExpired(now))) {
      return List.of();
    }
    reservations.remove(attempt.key);
    return reservation.waiting;
  }

  /**
   * Forgets the callers that have not returned in time. Takes all waiting writes, which the
   * proposer must dispatch again, because their reservations or their deadlines may have run out.
   */
  List<ForwardedCall> review(long now) {
    Iterator<Long> responses = responseNanos.values().iterator();
    while (responses.hasNext() && now - responses.next() >= maxWaitNanos) {
      responses.remove();
    }
    List<ForwardedCall> waiting = takeWaiting();
    reservations.values().removeIf(reservation -> reservation.hasExpired(now));
    return waiting;
  }

  /** Ends all reservations, and returns the writes that have waited. */
  List<ForwardedCall> releaseAll() {
    List<ForwardedCall> waiting = takeWaiting();
    reservations.clear();
    return waiting;
  }

  private List<ForwardedCall> takeWaiting() {
    List<ForwardedCall> taken = new ArrayList<>();
    for (Reservation reservation : reservations.values()) {
      taken.addAll(reservation.waiting);
      reservation.waiting.clear();
    }
    return taken;
  }

  /** Returns whether nothing is left for {@link #review}. */
  boolean isEmpty() {
    return responseNanos.isEmpty() && reservations.isEmpty();
  }
}
