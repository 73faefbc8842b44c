package io.ashlar.raft.engine;

import io.ashlar.raft.LeaderTask;
import io.ashlar.raft.Leadership;
import io.ashlar.raft.wire.MemberReport;
import io.ashlar.resilience.concurrent.Blocking;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the leadership and the members to the application's listeners and tasks. Thread-safe.
 *
 * @see Leadership
 */
public final class LeaderListeners {
  private static final Logger LOG = LoggerFactory.getLogger(Leadership.class);

  /** The token of a member that does not lead. */
  static final long NO_TOKEN = 0;

  private final String name;

  /** Runs the listeners, one at a time. */
  private final Executor listenerThread;

  /** The token while this member leads, otherwise {@link #NO_TOKEN}. Written by the event loop. */
  private volatile long token;

  /** Written by the event loop. */
  private volatile @Nullable String leader;

  /** The registered leader tasks. Changes to {@link #token} synchronize on this list. */
  private final List<LeaderThread> tasks = new CopyOnWriteArrayList<>();

  // The following are confined to the executor of the listeners.
  private final Topic<Long> gains = new Topic<>();
  private final Topic<Long> losses = new Topic<>();
  private final Topic<Optional<String>> leaders = new Topic<>();
  private final Topic<List<MemberReport>> members = new Topic<>();

  /** The listeners for one kind of event. */
  private final class Topic<T> {
    final List<Consumer<? super T>> listeners = new ArrayList<>();

    /** The event that a new listener receives, because it describes the current state. */
    @Nullable T current;

    void subscribe(Consumer<? super T> listener) {
      executeOrThrowIfClosed(() -> {
        listeners.add(listener);
        if (current != null) {
          call(listener, current);
        }
      });
    }

    void publish(T event) {
      listeners.forEach(listener -> call(listener, event));
    }
  }

  LeaderListeners(String name, Executor listenerThread) {
    this.name = name;
    this.listenerThread = listenerThread;
  }

  /** Returns the fencing token if this member leads. */
  public OptionalLong token() {
    long current = token;
    return current == NO_TOKEN ? OptionalLong.empty() : OptionalLong.of(current);
  }

  /** Returns the leader as last known to this member. */
  public Optional<String> leader() {
    return Optional.ofNullable(leader);
  }

  /** Adds a listener for the beginning of this member's leadership. */
  public void onGained(LongConsumer listener) {
    gains.subscribe(listener::accept);
  }

  /** Adds a listener for the end of this member's leadership. */
  public void onLost(LongConsumer listener) {
    losses.subscribe(listener::accept);
  }

  /** Adds a listener for the leader that this member knows. */
  public void onLeaderChange(Consumer<? super Optional<String>> listener) {
    leaders.subscribe(listener);
  }

  /** Adds a listener for the committed membership. */
  public void onMembershipChange(Consumer<List<MemberReport>> listener) {
    members.subscribe(listener);
  }

  /** Runs a task whenever this member leads. */
  public void lead(LeaderTask task) {
    LeaderThread thread = new LeaderThread(name, task);
    executeOrThrowIfClosed(() -> {}); // The empty task only checks that this member is open.
    synchronized (tasks) {
      tasks.add(thread);
      thread.setToken(token);
    }
  }

  private void executeOrThrowIfClosed(Runnable task) {
    try {
      listenerThread.execute(task);
    } catch (RejectedExecutionException e) {
      throw new IllegalStateException(name + " is closed", e);
    }
  }

  /** Called by the event loop. */
  void gained(long newToken) {
    setToken(newToken);
    announce(() -> {
      gains.current = newToken;
      gains.publish(newToken);
    });
  }

  /** Called by the event loop. */
  void lost() {
    long ended = token;
    if (ended != NO_TOKEN) {
      setToken(NO_TOKEN);
      announce(() -> {
        gains.current = null;
        losses.publish(ended);
      });
    }
  }

  /** Called by the event loop. */
  void setMembers(List<MemberReport> committed) {
    announce(() -> {
      members.current = committed;
      members.publish(committed);
    });
  }

  private void announce(Runnable change) {
    try {
      listenerThread.execute(change);
    } catch (RejectedExecutionException e) {
      // The application has shut down its executor, but the listeners still need the event.
      change.run();
    }
  }

  /** Starts and interrupts the tasks directly, because a listener may be blocked. */
  private void setToken(long next) {
    synchronized (tasks) {
      token = next;
      tasks.forEach(task -> task.setToken(next));
    }
  }

  /** Called by the event loop. */
  void setLeader(@Nullable String newLeader) {
    if (!Objects.equals(leader, newLeader)) {
      leader = newLeader;
      announce(() -> {
        leaders.current = newLeader == null ? null : Optional.of(newLeader);
        leaders.publish(Optional.ofNullable(newLeader));
      });
    }
  }

  /** Shuts down the threads of the leader tasks, and waits up to the given time for them to end. */
  void awaitTasks(long millis) {
    Blocking.join(
        CompletableFuture.allOf(
                tasks.stream().map(LeaderThread::close).toArray(CompletableFuture[]::new))
            .thenApply(ended -> true)
            .completeOnTimeout(false, millis, TimeUnit.MILLISECONDS));
  }

  private <T> void call(Consumer<? super T> listener, T value) {
    try {
      listener.accept(value);
    } catch (Throwable e) {
      // The other listeners must still run, because one may stop the work of a former leader.
      LOG.error("{}: a leadership listener has failed", name, e);
    }
  }
}
