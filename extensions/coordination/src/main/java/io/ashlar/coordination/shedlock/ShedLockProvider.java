package io.ashlar.coordination.shedlock;

import io.ashlar.coordination.LockProvider;
import io.ashlar.coordination.Reservation;
import java.util.Objects;
import java.util.Optional;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.slf4j.LoggerFactory;

/**
 * Stores ShedLock's locks in any of this module's backends. Needs {@code shedlock-core}.
 *
 * <p>Each run of a job is a {@link Reservation} until {@code lockAtMostFor}, which is shortened to
 * {@code lockAtLeastFor} when the job ends. Both times therefore hold even if the process dies. As
 * with most of ShedLock's providers, the clocks of the instances must roughly agree, and a job that
 * runs beyond {@code lockAtMostFor} can overlap its next run.
 *
 * <p>If the backend is unreachable, the job does not run and its scheduler gets the exception.
 * Thread-safe.
 */
public final class ShedLockProvider implements ExtensibleLockProvider {
  private final LockProvider backend;

  private ShedLockProvider(LockProvider backend) {
    this.backend = backend;
  }

  /**
   * {@return a provider for ShedLock}
   *
   * @param backend a coordinator, or the locks on Redis or ZooKeeper; close it after the scheduler
   */
  public static ShedLockProvider of(LockProvider backend) {
    return new ShedLockProvider(Objects.requireNonNull(backend, "backend"));
  }

  @Override
  public Optional<SimpleLock> lock(LockConfiguration job) {
    return backend
        .tryReserve(job.getName(), job.getLockAtMostUntil())
        .map(reservation -> new JobLock(job, reservation));
  }

  private static final class JobLock extends AbstractSimpleLock {
    private final Reservation reservation;

    JobLock(LockConfiguration job, Reservation reservation) {
      super(job);
      this.reservation = reservation;
    }

    @Override
    protected void doUnlock() {
      if (!reservation.setEnd(lockConfiguration.getUnlockTime())) {
        LoggerFactory.getLogger(ShedLockProvider.class)
            .atWarn()
            .addKeyValue("job", lockConfiguration.getName())
            .log(
                "The job {} started again before its lock was released. Check that lockAtMostFor exceeds its duration",
                lockConfiguration.getName());
      }
    }

    @Override
    protected Optional<SimpleLock> doExtend(LockConfiguration extended) {
      // ShedLock's contract forbids extending an expired lock, even if it has no new holder.
      boolean isValid = lockConfiguration.getLockAtMostUntil().isAfter(ClockProvider.now());
      return isValid && reservation.setEnd(extended.getLockAtMostUntil())
          ? Optional.of(new JobLock(extended, reservation))
          : Optional.empty();
    }
  }
}
