package io.ashlar.storage.lsm.background;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.lsm.state.Health;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Schedules flushes and compactions as soon as there is work: one flush at a time, alongside
 * several concurrent compactions. Tasks of an executor do the work. Each task runs one job after
 * another, and ends when there is none left. Flushes come first, because writers wait for them.
 * When a task starts a job and another job could run concurrently, it submits a second task to look
 * for one.
 *
 * <p>On threads that several stores share, each kind of work has its own executor, and a task goes
 * to the end of the queue after each job. The stores thus take turns.
 *
 * <p>With a single-threaded executor, a flush has to wait for the compaction in progress. An
 * executor that runs tasks in the calling thread is supported as well. Writers then do the work
 * themselves, which makes tests reproducible.
 */
public final class Maintenance {
  /** A kind of work. */
  public interface Work {
    /** {@return the name of the kind for messages, for example "a flush"} */
    String name();

    /** {@return how many jobs of this kind may run concurrently, at least 1} */
    default int maxConcurrentJobs() {
      return 1;
    }

    /**
     * {@return the next job; null if there is nothing to do} It is called under a lock, so it must
     * not block or access files.
     */
    @Nullable Job next();
  }

  /** One flush or compaction. */
  @FunctionalInterface
  public interface Job {
    /**
     * Runs the job.
     *
     * @param cancelled polled regularly. Once it returns true, the job may end with a
     *     CancellationException
     */
    void run(BooleanSupplier cancelled);
  }

  /** The tasks of one executor, which run the kinds of work from {@code first} to {@code last}. */
  private final class Lane {
    final Executor executor;
    final int first;
    final int last;
    final int maxTasks;

    /** The number of tasks submitted to the executor that have not ended. Guarded by the lock. */
    int tasks;

    Lane(Executor executor, int first, int last) {
      this.executor = executor;
      this.first = first;
      this.last = last;
      maxTasks = Arrays.stream(kinds, first, last + 1).mapToInt(Work::maxConcurrentJobs).sum();
    }
  }

  private final Lane[] lanes;
  private final Health health;
  private final Work[] kinds;

  private final ReentrantLock lock = new ReentrantLock();

  /** Signalled whenever a job or a task ends, successfully or not. */
  private final Condition progress = lock.newCondition();

  /** The number of running jobs, by kind. */
  @GuardedBy("lock")
  private final int[] running;

  /** Written under the lock. Jobs poll it. */
  private volatile boolean stopped;

  /**
   * Creates the scheduler. It does nothing before {@link #wake} is called.
   *
   * @param executors one for all kinds of work, or a shared one for each kind
   * @param kinds the kinds of work, most urgent first
   */
  public Maintenance(List<Executor> executors, Health health, Work... kinds) {
    this.health = health;
    this.kinds = kinds.clone();
    running = new int[kinds.length];
    lanes = new Lane[executors.size()];
    for (int i = 0; i < lanes.length; i++) {
      int lastKind = lanes.length == 1 ? kinds.length - 1 : i;
      lanes[i] = new Lane(executors.get(i), i, lastKind);
    }
  }

  /** Returns how many tasks are running jobs or looking for one. */
  public int tasks() {
    lock.lock();
    try {
      return Arrays.stream(lanes).mapToInt(lane -> lane.tasks).sum();
    } finally {
      lock.unlock();
    }
  }

  /** Signals that there may be work. The caller must not hold a lock. */
  public void wake() {
    for (Lane lane : lanes) {
      wake(lane);
    }
  }

  private void wake(Lane lane) {
    lock.lock();
    try {
      if (stopped || lane.tasks >= lane.maxTasks) {
        return; // Each running task looks for another job before it ends.
      }
      lane.tasks++;
    } finally {
      lock.unlock();
    }
    submit(lane);
  }

  private void submit(Lane lane) {
    try {
      lane.executor.execute(() -> work(lane));
    } catch (RuntimeException | OutOfMemoryError e) {
      if (e instanceof RuntimeException && !stopped) {
        health.fail("the executor rejected a background task", e);
      }
      end(lane); // After a shortage of memory, the next call of wake submits a task again.
    }
  }

  private void work(Lane lane) {
    while (true) {
      int kind;
      Job job = null;
      boolean canRunAnother;
      lock.lock();
      try {
        for (kind = lane.first; kind <= lane.last; kind++) {
          job = mayBegin(kind) ? kinds[kind].next() : null;
          if (job != null) {
            break;
          }
        }
        if (job == null) {
          end(lane);
          return;
        }
        running[kind]++;
        canRunAnother = running[kind] < kinds[kind].maxConcurrentJobs();
      } catch (RuntimeException | OutOfMemoryError e) {
        end(lane);
        if (e instanceof RuntimeException) {
          health.fail("cannot schedule the next flush or compaction", e);
        }
        return; // After a shortage of memory, the next call of wake looks for work again.
      } finally {
        lock.unlock();
      }
      if (canRunAnother) {
        wake(lane);
      }
      run(kind, job);
      if (lanes.length > 1) {
        wake(); // The job may have created work of another kind.
        submit(lane);
        return;
      }
    }
  }

  @GuardedBy("lock")
  private boolean mayBegin(int kind) {
    return running[kind] < kinds[kind].maxConcurrentJobs() && !stopped && health.failure() == null;
  }

  private void run(int kind, Job job) {
    try {
      job.run(() -> stopped);
    } catch (CancellationException e) {
      if (!stopped) {
        health.fail(kinds[kind].name() + " was cancelled", e);
      }
    } catch (Throwable e) {
      health.fail(kinds[kind].name() + " failed", e);
    } finally {
      lock.lock();
      try {
        running[kind]--;
        progress.signalAll();
      } finally {
        lock.unlock();
      }
    }
  }

  private void end(Lane lane) {
    lock.lock();
    try {
      lane.tasks--;
      progress.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Waits until background work has fulfilled a condition.
   *
   * @param done the condition, checked first and then after each job
   * @param maxWaitNanos the timeout, or {@link Long#MAX_VALUE} for none
   * @return true if the condition is fulfilled, false on timeout
   * @throws StorageException if the store has failed or the thread was interrupted. The interrupt
   *     status is preserved
   * @throws IllegalStateException if the store was closed meanwhile
   */
  public boolean await(BooleanSupplier done, long maxWaitNanos) {
    long left = maxWaitNanos;
    lock.lock();
    try {
      while (!done.getAsBoolean()) {
        health.requireWritable();
        if (stopped) {
          throw new IllegalStateException("the store was closed");
        }
        if (left <= 0) {
          return false;
        }
        left = progress.awaitNanos(left);
      }
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StorageException("interrupted while waiting for background work", e);
    } finally {
      lock.unlock();
    }
  }

  /** Pauses the calling job for the given time, or until the scheduler is stopped. */
  public void pause(long nanos) {
    long left = nanos;
    lock.lock();
    try {
      while (left > 0 && !stopped) {
        left = progress.awaitNanos(left);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Prevents further jobs, and waits for those in progress.
   *
   * @param overdue whether some work must not be put off any longer. As long as this is true, and
   *     there is a task to do the work, jobs still begin
   * @param maxWaitNanos the timeout for both waits together
   * @return false if a job was still running after that time
   */
  public boolean stop(BooleanSupplier overdue, long maxWaitNanos) {
    boolean interrupted = false;
    long left = maxWaitNanos;
    lock.lock();
    try {
      while (true) {
        if (!stopped && (left <= 0 || tasks() == 0 || !overdue.getAsBoolean())) {
          stopped = true;
          progress.signalAll();
        }
        if (left <= 0 || (stopped && !isBusy())) {
          return !isBusy();
        }
        try {
          left = progress.awaitNanos(left);
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
    } finally {
      lock.unlock();
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  @GuardedBy("lock")
  private boolean isBusy() {
    return Arrays.stream(running).anyMatch(jobs -> jobs > 0);
  }
}
