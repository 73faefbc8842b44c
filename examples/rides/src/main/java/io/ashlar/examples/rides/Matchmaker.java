package io.ashlar.examples.rides;

import static java.util.Objects.requireNonNull;

import io.ashlar.network.codec.CompactCodec;
import io.ashlar.network.codec.Format;
import io.ashlar.raft.map.Condition;
import io.ashlar.raft.map.FencedLock;
import io.ashlar.raft.map.KeyValue;
import io.ashlar.raft.map.Operation;
import io.ashlar.raft.map.ReplicatedMap;
import io.ashlar.raft.map.Transaction;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.StatusCode;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/**
 * Gives each request at most one driver, and each driver at most one ride at a time.
 *
 * <p>A node takes the lease of a driver, checks that the driver has no ride, makes the offer, and
 * records the ride. It can be suspended after any of these steps. Its lease then expires, and
 * another node may give the driver to another rider. The first node cannot notice that in time. So
 * the phone and the ledger both check the lease's fencing token. Thread-safe.
 */
final class Matchmaker {
  /** The prefix of the key with the decision of a request. */
  static final String DECISIONS = "decisions/";

  /** The prefix of the key with the current ride of a driver. */
  static final String RIDES = "rides/";

  private static final Format<Dispatch.Decision> FORMAT =
      CompactCodec.ofDefaults().format(Dispatch.Decision.class);
  private static final int MAX_CANDIDATES = 20;

  /**
   * Older requests are rejected. A decision is kept twice as long, so that a request that is still
   * valid always finds it.
   */
  private static final long MAX_REQUEST_AGE_MILLIS = 300_000;

  private final ReplicatedMap ledger;
  private final Locations locations;
  private final Prices prices;
  private final Phones phones;
  private final Duration lease;
  private final InstantSource clock;

  /** The offers that the phone or the ledger has rejected because their lease had expired. */
  private final LongAdder fenced = new LongAdder();

  private final AtomicInteger openOffers = new AtomicInteger();

  Matchmaker(
      ReplicatedMap ledger,
      Locations locations,
      Prices prices,
      Phones phones,
      Duration lease,
      InstantSource clock) {
    this.ledger = ledger;
    this.locations = locations;
    this.prices = prices;
    this.phones = phones;
    this.lease = lease;
    this.clock = clock;
  }

  static Dispatch.Decision decode(byte[] bytes) {
    return requireNonNull(FORMAT.decode(bytes));
  }

  Dispatch.Decision request(Dispatch.Request request) {
    if (Math.abs(clock.millis() - request.millis()) > MAX_REQUEST_AGE_MILLIS) {
      throw new RpcException(StatusCode.OUT_OF_RANGE, "the request is over five minutes old");
    }
    String key = DECISIONS + request.id();
    double price = prices.factorAt(request.place());
    for (int tried = 0; ; tried++) {
      byte[] decided = ledger.get(key);
      if (decided != null) {
        return decode(decided);
      }
      Optional<Locations.Nearby> candidate =
          tried < MAX_CANDIDATES ? locations.reserveNearest(request.place()) : Optional.empty();
      if (candidate.isPresent()) {
        offer(new Dispatch.Decision(request, candidate.get().driver(), price));
      } else if (!locations.isComplete()) {
        throw new RpcException(StatusCode.UNAVAILABLE, "this node does not know all drivers yet");
      } else {
        // "No driver" is recorded too, because a delayed duplicate must not find a driver for a
        // rider who has left.
        Dispatch.Decision none = new Dispatch.Decision(request, Dispatch.Decision.NO_DRIVER, price);
        ledger.compareAndSet(key, null, FORMAT.encode(none));
      }
    }
  }

  private void offer(Dispatch.Decision ride) {
    String name = "driver/" + ride.driver();
    try (FencedLock.Hold hold = ledger.lock(name, lease).tryAcquire().orElse(null)) {
      if (hold == null || ledger.get(RIDES + ride.driver()) != null) {
        return;
      }
      Phones.Reply reply = askDriver(ride.driver(), hold.token());
      if (reply == Phones.Reply.STALE
          || (reply == Phones.Reply.ACCEPTED && !record(ride, name, hold) && !hold.isHeld())) {
        fenced.increment();
      }
    }
  }

  private Phones.Reply askDriver(int driver, long token) {
    openOffers.incrementAndGet();
    try {
      return phones.offer(driver, token);
    } finally {
      openOffers.decrementAndGet();
    }
  }

  private boolean record(Dispatch.Decision ride, String lock, FencedLock.Hold hold) {
    String key = DECISIONS + ride.request().id();
    byte[] bytes = FORMAT.encode(ride);
    Transaction assignment =
        Transaction.when(Condition.isHeld(lock, hold.token()), Condition.valueIs(key, null))
            .then(Operation.put(key, bytes), Operation.put(RIDES + ride.driver(), bytes));
    return ledger.transact(assignment).succeeded();
  }

  /** Ends a ride, and returns whether it was open. A duplicate does not end the next ride. */
  boolean finish(Dispatch.Decision ride) {
    return ledger.compareAndSet(RIDES + ride.driver(), FORMAT.encode(ride), null);
  }

  int openOffers() {
    return openOffers.get();
  }

  long fenced() {
    return fenced.sum();
  }

  void removeOldDecisions() {
    long oldest = clock.millis() - 2 * MAX_REQUEST_AGE_MILLIS;
    for (KeyValue entry : ledger.list(DECISIONS).entries()) {
      if (decode(entry.value()).request().millis() < oldest) {
        ledger.delete(entry.key());
      }
    }
  }
}
