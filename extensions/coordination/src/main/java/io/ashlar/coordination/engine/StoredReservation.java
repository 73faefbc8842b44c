package io.ashlar.coordination.engine;

import io.ashlar.coordination.BackendUnavailableException;
import io.ashlar.coordination.Reservation;
import io.ashlar.coordination.UnknownUpdateOutcomeException;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.concurrent.Waits;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;

/**
 * A reservation as a register with an owner and an end. Because the owner is unique, a read reveals
 * the outcome of a write whose response was lost.
 */
final class StoredReservation implements Reservation {
  private static final String OWNER = "owner";
  private static final String END = "end";

  private final Scope scope;
  private final Registers registers;
  private final String key;
  private final String owner = UUID.randomUUID().toString();

  private record Stored(long revision, String owner, Instant end) {}

  private StoredReservation(Scope scope, Registers registers, String name) {
    this.scope = scope;
    this.registers = registers;
    this.key = scope.key("reservations", Names.escape(name));
  }

  static Optional<Reservation> tryCreate(
      Scope scope, Registers registers, String name, Instant end) {
    // A call that an election delays must not repeat a job that has run meanwhile, so the stored
    // end is compared with the beginning of the call.
    Instant begin = scope.options().clock().instant();
    StoredReservation reservation = new StoredReservation(scope, registers, name);
    if (!reservation.claim(begin, end)) {
      return Optional.empty();
    } else if (!end.isAfter(scope.options().clock().instant())) {
      throw new BackendUnavailableException(
          "%s ended at %s, before the backend had confirmed it. Reserve for a longer time"
              .formatted(reservation, end),
          null);
    }
    return Optional.of(reservation);
  }

  private boolean claim(Instant begin, Instant end) {
    long maxWaitNanos = Waits.timeout(maxWaitNanos(), this);
    CompletableFuture<Boolean> write = start(stored -> !stored.end.isAfter(begin), end);
    try {
      return write.get(maxWaitNanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      undo(write);
      throw Waits.interrupted("reserve a name", e);
    } catch (ExecutionException | TimeoutException e) {
      undo(write);
      throw failureOf(e);
    }
  }

  /** The caller will not run its job, so the name should not stay reserved. */
  private void undo(CompletableFuture<Boolean> write) {
    Object unused =
        write.whenComplete((isWritten, failure) -> {
          if (failure == null ? isWritten : failure instanceof UnknownUpdateOutcomeException) {
            Object unusedToo = start(this::isOwn, Instant.EPOCH);
          }
        });
  }

  @Override
  public boolean setEnd(Instant end) {
    try {
      return start(this::isOwn, end).orTimeout(maxWaitNanos(), TimeUnit.NANOSECONDS).join();
    } catch (CompletionException e) {
      throw failureOf(e);
    }
  }

  private boolean isOwn(Stored stored) {
    return stored.owner.equals(owner);
  }

  private long maxWaitNanos() {
    return 2 * scope.options().timeout().toNanos();
  }

  private RuntimeException failureOf(Exception wrapper) {
    return wrapper.getCause() instanceof RuntimeException failure
        ? failure
        : new UnknownUpdateOutcomeException(
            this + " may have been stored: no response in time", wrapper);
  }

  /** Writes in another thread, which the caller's deadline and interrupts cannot stop halfway. */
  private CompletableFuture<Boolean> start(Predicate<Stored> condition, Instant end) {
    scope.requireOpen();
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    scope
        .workers()
        .run(() -> {
          try {
            result.complete(writeIf(condition, end));
          } catch (RuntimeException e) {
            result.completeExceptionally(e);
          }
        });
    return result;
  }

  private boolean writeIf(Predicate<Stored> condition, Instant end) {
    byte[] value = TextFormat.encode(Map.of(OWNER, owner, END, end.toString()));
    Deadline timeout = Waits.within(scope.options().timeout());
    boolean hasSentWrite = false;
    for (int retries = 0; ; retries++) {
      scope.requireOpen();
      boolean isVerifying = hasSentWrite;
      try {
        Stored stored = read();
        if (isVerifying && stored.owner.equals(owner) && stored.end.equals(end)) {
          return true;
        } else if (!condition.test(stored)) {
          return false;
        }
        hasSentWrite = true;
        if (registers.compareAndSet(key, stored.revision, value)) {
          return true;
        }
        throw new BackendUnavailableException("another process has changed " + key, null);
      } catch (BackendUnavailableException | UnknownUpdateOutcomeException e) {
        // One dead connection can use up the timeout, so another request always follows.
        if (timeout.hasPassed() && isVerifying) {
          throw new UnknownUpdateOutcomeException(
              this + " may have been stored: " + e.getMessage(), e);
        } else if (timeout.hasPassed() && !hasSentWrite && retries > 0) {
          throw e;
        }
        Waits.sleep(Workers.backoffNanos(retries));
      }
    }
  }

  private Stored read() {
    Versioned entry = registers.get(key);
    if (entry == null) {
      return new Stored(0, "", Instant.MIN);
    }
    try {
      Map<String, String> fields = TextFormat.decode(entry.value());
      return new Stored(
          entry.revision(),
          TextFormat.field(fields, OWNER),
          Instant.parse(TextFormat.field(fields, END)));
    } catch (IllegalArgumentException | DateTimeParseException e) {
      throw new IllegalStateException(this + " is malformed. Delete the key: " + e.getMessage(), e);
    }
  }

  @Override
  public String toString() {
    return "the reservation " + key + " of " + scope;
  }
}
