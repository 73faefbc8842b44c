package io.ashlar.testkit.simulation;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.RunnableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An executor for the code under test that schedules tasks in virtual time.
 *
 * <p>Tasks given to {@code execute} run at the current instant, after the running task has ended,
 * in the order given. Methods that would block ({@code invokeAll}, {@code invokeAny}) are rejected;
 * {@code awaitTermination} returns immediately, because no time can pass while a task waits for it.
 *
 * <p>One object serves one incarnation of a node: after a crash it drops all tasks, as a dead
 * process does.
 */
final class SimulatedExecutor extends AbstractExecutorService implements ScheduledExecutorService {
  private final Simulation simulation;
  private final @Nullable SimulatedNode node;
  private final @Nullable NodeThread thread;
  private int pending;
  private boolean shutdown;
  private boolean dead;

  /** Creates the executor of a node's thread, or of the test's script if there is no node. */
  SimulatedExecutor(
      Simulation simulation, @Nullable SimulatedNode node, @Nullable NodeThread thread) {
    this.simulation = simulation;
    this.node = node;
    this.thread = thread;
  }

  @Nullable NodeThread thread() {
    return thread;
  }

  @Nullable SimulatedNode node() {
    return node;
  }

  /** The time of the node's clock, or virtual time outside of all nodes. */
  long localNow() {
    return node == null ? simulation.now() : node.clock().localNow();
  }

  @Override
  public void execute(Runnable command) {
    add(Objects.requireNonNull(command, "command"), localNow());
  }

  @Override
  public ScheduledFuture<?> schedule(Runnable command, long delay, TimeUnit unit) {
    return start(Executors.callable(command, null), delay, SimulatedTask.ONCE, unit);
  }

  @Override
  public <V> ScheduledFuture<V> schedule(Callable<V> callable, long delay, TimeUnit unit) {
    return start(callable, delay, SimulatedTask.ONCE, unit);
  }

  @Override
  public ScheduledFuture<?> scheduleAtFixedRate(
      Runnable command, long initialDelay, long period, TimeUnit unit) {
    long periodNanos = positive("period", period, unit);
    return start(Executors.callable(command, null), initialDelay, periodNanos, unit);
  }

  @Override
  public ScheduledFuture<?> scheduleWithFixedDelay(
      Runnable command, long initialDelay, long delay, TimeUnit unit) {
    long periodNanos = -positive("delay", delay, unit);
    return start(Executors.callable(command, null), initialDelay, periodNanos, unit);
  }

  private static long positive(String name, long value, TimeUnit unit) {
    if (value <= 0) {
      throw new IllegalArgumentException(name + "=" + value + " " + unit + ", must be > 0");
    }
    return Durations.clamp(unit.toNanos(value));
  }

  private <V> SimulatedTask<V> start(
      Callable<V> callable, long delay, long periodNanos, TimeUnit unit) {
    long due = localNow() + Durations.clamp(unit.toNanos(delay));
    SimulatedTask<V> task = new SimulatedTask<>(this, callable, due, periodNanos);
    task.setEvent(add(task, due));
    return task;
  }

  /** Schedules the next run of a periodic task. Returns null if the executor has stopped. */
  @Nullable TimerEvent scheduleNextRun(SimulatedTask<?> task, long localDue) {
    return shutdown || dead ? null : add(task, localDue);
  }

  private TimerEvent add(Runnable task, long localDue) {
    simulation.requireOwner();
    if (shutdown) {
      throw new RejectedExecutionException("the executor was shut down");
    }
    TimerEvent event = new TimerEvent(this, task, localDue);
    if (!dead) {
      pending++;
      simulation.schedule(event.dueTime(), event);
    }
    return event;
  }

  void run(TimerEvent event) {
    pending--;
    simulation.trace().task(node);
    event.task().run();
  }

  void cancel(TimerEvent event) {
    simulation.requireOwner();
    if (!event.cancelled) {
      pending--;
      simulation.cancel(event);
    }
  }

  /**
   * Fails the run with an error that a future must not hide. Errors of a crashed process are
   * ignored, except for a {@link VirtualTimeLeakException}.
   */
  void fail(Throwable failure) {
    if (!dead || failure instanceof VirtualTimeLeakException) {
      simulation.fail(failure);
    }
  }

  /** Notes in the trace that a future holds an exception, in case no caller ever reads it. */
  void traceStoredFailure(Throwable failure) {
    if (!dead) {
      simulation
          .trace()
          .remark((node == null ? "" : node.name() + ": ") + "a future keeps " + failure);
    }
  }

  /** Ends this executor with its process; returns the other events that waited for its thread. */
  List<Event> die() {
    dead = true;
    pending = 0;
    simulation.cancelIf(event -> event instanceof TimerEvent t && t.executor() == this);
    return thread == null ? List.of() : thread.die();
  }

  @Override
  public void shutdown() {
    simulation.requireOwner();
    shutdown = true;
    for (Runnable periodic : drain(task -> task instanceof SimulatedTask<?> t && t.isPeriodic())) {
      ((SimulatedTask<?>) periodic).cancel(false);
    }
  }

  @Override
  public List<Runnable> shutdownNow() {
    simulation.requireOwner();
    shutdown = true;
    return drain(task -> true);
  }

  private List<Runnable> drain(Predicate<Runnable> condition) {
    List<TimerEvent> drained = new ArrayList<>();
    Predicate<Event> drain =
        event -> {
          if (event instanceof TimerEvent t && t.executor() == this && condition.test(t.task())) {
            drained.add(t);
            return true;
          }
          return false;
        };
    simulation.cancelIf(drain);
    if (thread != null) {
      thread.cancelIf(drain);
    }
    pending -= drained.size();
    List<Runnable> tasks = new ArrayList<>();
    drained.stream()
        .sorted(Comparator.comparingLong(TimerEvent::localDue))
        .forEach(event -> tasks.add(event.task()));
    return tasks;
  }

  @Override
  public boolean isShutdown() {
    return shutdown;
  }

  @Override
  public boolean isTerminated() {
    return shutdown && pending == 0;
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) {
    return isTerminated();
  }

  /**
   * Shuts down without waiting. The inherited method would wait indefinitely, because time passes
   * only between tasks.
   */
  @Override
  public void close() {
    shutdown();
  }

  @Override
  protected <T> RunnableFuture<T> newTaskFor(Runnable runnable, T value) {
    return newTaskFor(Executors.callable(runnable, value));
  }

  @Override
  protected <T> RunnableFuture<T> newTaskFor(Callable<T> callable) {
    return new SimulatedTask<>(this, callable, localNow(), SimulatedTask.ONCE);
  }

  @Override
  public <T> List<Future<T>> invokeAll(Collection<? extends Callable<T>> tasks) {
    throw VirtualTimeLeakException.blocking("invokeAll");
  }

  @Override
  public <T> List<Future<T>> invokeAll(
      Collection<? extends Callable<T>> tasks, long timeout, TimeUnit unit) {
    throw VirtualTimeLeakException.blocking("invokeAll");
  }

  @Override
  public <T> T invokeAny(Collection<? extends Callable<T>> tasks) {
    throw VirtualTimeLeakException.blocking("invokeAny");
  }

  @Override
  public <T> T invokeAny(Collection<? extends Callable<T>> tasks, long timeout, TimeUnit unit) {
    throw VirtualTimeLeakException.blocking("invokeAny");
  }
}
