package io.ashlar.examples.simulators.balancing;

import io.ashlar.loadbalancer.policy.LoadMeter;
import io.ashlar.loadbalancer.policy.LoadReport;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.random.RandomGenerator;

/** A simulated server, which serves one call at a time. */
final class Server {
  /** A rejected call ends much earlier than a served one, so the server looks fast. */
  private static final long REJECTION_NANOS = 100_000;

  private final ServerModel model;
  private final VirtualTime time;
  private final RandomGenerator random;
  private final Queue<Arrival> waiting = new ArrayDeque<>();
  private final LoadMeter meter;
  private boolean busy;
  private long busyUntil;
  private long busyNanos;

  /** The client's side of a call. */
  interface Call {
    /** Called when the call has ended. */
    void done(boolean success);
  }

  /** An accepted call, its time of arrival, and the number of calls before it. */
  private record Arrival(Call call, long nanos, int before) {}

  Server(ServerModel model, VirtualTime time, RandomGenerator random) {
    this.model = model;
    this.time = time;
    this.meter = new LoadMeter(time);
    this.random = random;
  }

  void receive(Call call) {
    if (model.slowdownAt(time.getAsLong()) == 0) {
      time.after(REJECTION_NANOS, () -> call.done(false));
      return;
    }
    waiting.add(new Arrival(call, time.getAsLong(), meter.begin()));
    if (!busy) {
      serveNext();
    }
  }

  private void serveNext() {
    Arrival next = waiting.poll();
    busy = next != null;
    if (next == null) {
      return;
    }
    // A slowdown of 0 means that the server now rejects new calls. It still serves those that it
    // had accepted, in almost no time.
    double slowdown = Math.max(model.slowdownAt(time.getAsLong()), 1e-3);
    long nanos = (long) (model.meanTime().toNanos() * slowdown * model.times().draw(random));
    busyNanos += nanos;
    busyUntil = time.getAsLong() + nanos;
    time.after(
        nanos,
        () -> {
          meter.end(next.before, time.getAsLong() - next.nanos);
          next.call.done(true);
          serveNext();
        });
  }

  /** Returns the number of calls that wait or are served. */
  int queue() {
    return waiting.size() + (busy ? 1 : 0);
  }

  /** Returns the response to a probe. */
  LoadReport report() {
    return meter.report();
  }

  /** Returns the expected latency of one more call, which no client can know. */
  double expectedNanos() {
    double slowdown = model.slowdownAt(time.getAsLong());
    return slowdown == 0
        ? Double.POSITIVE_INFINITY
        : (queue() + 1) * slowdown * model.meanTime().toNanos();
  }

  /** Returns the time in which it was busy until now. */
  long busyNanos() {
    return busy ? busyNanos - (busyUntil - time.getAsLong()) : busyNanos;
  }
}
