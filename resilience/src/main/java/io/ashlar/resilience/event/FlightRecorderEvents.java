package io.ashlar.resilience.event;

import io.ashlar.resilience.ResilienceEvent;
import io.ashlar.resilience.breaker.CircuitTransition;
import io.ashlar.resilience.hedge.HedgeEvent;
import io.ashlar.resilience.pipeline.CallRejected;
import io.ashlar.resilience.pipeline.TimeLimitExceeded;
import io.ashlar.resilience.retry.RetryEvent;
import java.util.Objects;
import java.util.function.Consumer;
import jdk.jfr.Category;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import jdk.jfr.Timespan;
import org.jspecify.annotations.Nullable;

/**
 * A listener that writes events to a recording of the JDK's flight recorder, in the category
 * <i>Ashlar / Resilience</i>:
 *
 * <table>
 *   <caption>Events</caption>
 *   <tr><th>name</th><th>fields besides the name of the guard</th></tr>
 *   <tr><td>{@code ashlar.resilience.CircuitTransition}</td><td>{@code from}, {@code to}</td></tr>
 *   <tr><td>{@code ashlar.resilience.Retry}</td><td>{@code attempt}, {@code delay}, {@code failure}: a class</td></tr>
 *   <tr><td>{@code ashlar.resilience.Hedge}</td><td>{@code attempt}, {@code delay}</td></tr>
 *   <tr><td>{@code ashlar.resilience.CallRejected}</td><td>{@code rejection}: a class, {@code retryAfter}</td></tr>
 *   <tr><td>{@code ashlar.resilience.TimeLimitExceeded}</td><td>{@code limit}</td></tr>
 * </table>
 *
 * <p>If the listener belongs to a guard directly, an event has the time and the thread of the call;
 * behind an {@link EventStream}, it has those of the delivery. While no recording wants an event,
 * it costs a few nanoseconds. Unknown kinds of events are ignored.
 *
 * <p>Requires the module {@code jdk.jfr}, which some run-time images lack. Thread-safe.
 */
public final class FlightRecorderEvents implements Consumer<ResilienceEvent> {
  /** Creates a listener without state. */
  public FlightRecorderEvents() {}

  @Override
  public void accept(ResilienceEvent event) {
    Objects.requireNonNull(event, "event");
    if (event instanceof CircuitTransition transition) {
      new Transition(transition).commit();
    } else if (event instanceof RetryEvent retry) {
      new Repetition(retry).commit();
    } else if (event instanceof HedgeEvent hedge) {
      new ExtraAttempt(hedge).commit();
    } else if (event instanceof CallRejected rejected) {
      new Rejection(rejected).commit();
    } else if (event instanceof TimeLimitExceeded late) {
      new LostPatience(late).commit();
    }
  }

  @Name("ashlar.resilience.CircuitTransition")
  @Label("Circuit Breaker Transition")
  @Category({"Ashlar", "Resilience"})
  @StackTrace(false)
  static final class Transition extends Event {
    @Label("Name")
    final String name;

    @Label("From")
    final String from;

    @Label("To")
    final String to;

    Transition(CircuitTransition transition) {
      name = transition.name();
      from = transition.from().name();
      to = transition.to().name();
    }
  }

  @Name("ashlar.resilience.Retry")
  @Label("Retry")
  @Category({"Ashlar", "Resilience"})
  @StackTrace(false)
  static final class Repetition extends Event {
    @Label("Name")
    final String name;

    @Label("Failed Attempt")
    final int attempt;

    @Label("Delay")
    @Timespan(Timespan.NANOSECONDS)
    final long delay;

    @Label("Failure")
    final @Nullable Class<?> failure;

    Repetition(RetryEvent retry) {
      name = retry.name();
      attempt = retry.attempt();
      delay = retry.delay().toNanos();
      failure = retry.failure() == null ? null : retry.failure().getClass();
    }
  }

  @Name("ashlar.resilience.Hedge")
  @Label("Hedge")
  @Category({"Ashlar", "Resilience"})
  @StackTrace(false)
  static final class ExtraAttempt extends Event {
    @Label("Name")
    final String name;

    @Label("Attempt")
    final int attempt;

    @Label("Delay")
    @Timespan(Timespan.NANOSECONDS)
    final long delay;

    ExtraAttempt(HedgeEvent hedge) {
      name = hedge.name();
      attempt = hedge.attempt();
      delay = hedge.delay().toNanos();
    }
  }

  @Name("ashlar.resilience.CallRejected")
  @Label("Call Rejected")
  @Category({"Ashlar", "Resilience"})
  @StackTrace(false)
  static final class Rejection extends Event {
    @Label("Name")
    final String name;

    @Label("Rejection")
    final Class<?> rejection;

    @Label("Retry After")
    @Timespan(Timespan.NANOSECONDS)
    final long retryAfter;

    Rejection(CallRejected rejected) {
      name = rejected.name();
      rejection = rejected.rejection().getClass();
      retryAfter = rejected.rejection().retryAfterNanos();
    }
  }

  @Name("ashlar.resilience.TimeLimitExceeded")
  @Label("Time Limit Exceeded")
  @Category({"Ashlar", "Resilience"})
  @StackTrace(false)
  static final class LostPatience extends Event {
    @Label("Name")
    final String name;

    @Label("Limit")
    @Timespan(Timespan.NANOSECONDS)
    final long limit;

    LostPatience(TimeLimitExceeded late) {
      name = late.name();
      limit = late.limit().toNanos();
    }
  }
}
