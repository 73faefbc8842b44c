package io.ashlar.raft.engine;

import io.ashlar.raft.LeaderTask;
import io.ashlar.raft.Leadership;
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
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports the leadership of this member to its listeners and tasks. Thread-safe. */
final class LeaderListeners implements Leadership {
  private static final Logger LOG = LoggerFactory.getLogger(Leadership.class);

  private final String name;

  /** Runs the listeners, one at a time. */
  private final Executor listening;

  /** The token while this member leads, otherwise 0. Written by the event loop. */
  private volatile long token;

  /** Written by the event loop. */
  private volatile @Nullable String leader;

  /** Guards changes of the token, too. */
  private final List<LeaderThread> tasks = new CopyOnWriteArrayList<>();

  // The following are confined to the executor of the listeners.
  private final List<Listener> listeners = new ArrayList<>();
  private long announced;

  LeaderListeners(String name, Executor listening) {
    this.name = name;
    this.listening = listening;
  }

  @Override
  public OptionalLong token() {
    long current = token;
    return current == 0 ? OptionalLong.empty() : OptionalLong.of(current);
  }

  @Override
  public Optional<String> leader() {
    return Optional.ofNullable(leader);
  }

  @Override
  public Leadership onGained(LongConsumer listener) {
    return add(new Listener(Objects.requireNonNull(listener, "listener"), ended -> {}));
  }

  @Override
  public Leadership onLost(LongConsumer listener) {
    return add(new Listener(begun -> {}, Objects.requireNonNull(listener, "listener")));
  }

  @Override
  public Leadership lead(LeaderTask task) {
    LeaderThread thread = new LeaderThread(name, Objects.requireNonNull(task, "task"));
    add(new Listener(begun -> {}, ended -> {})); // throws if this member is closed
    synchronized (tasks) {
      tasks.add(thread);
      thread.setToken(token);
    }
    return this;
  }

  private Leadership add(Listener listener) {
    try {
      listening.execute(() -> {
        listeners.add(listener);
        if (announced != 0) {
          call(listener.gained, announced);
        }
      });
    } catch (RejectedExecutionException e) {
      throw new IllegalStateException(name + " is closed", e);
    }
    return this;
  }

  /** Called by the event loop. */
  void gained(long newToken) {
    setToken(newToken);
    listening.execute(() -> {
      announced = newToken;
      listeners.forEach(listener -> call(listener.gained, newToken));
    });
  }

  /** Called by the event loop. */
  void lost() {
    long ended = token;
    if (ended != 0) {
      setToken(0);
      Runnable change =
          () -> {
            announced = 0;
            listeners.forEach(listener -> call(listener.lost, ended));
          };
      try {
        listening.execute(change);
      } catch (RejectedExecutionException e) {
        // The application has ended the thread that it gave, and the listeners must still learn of
        // it.
        change.run();
      }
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
    leader = newLeader;
  }

  /** Interrupts the leader's tasks, and waits a few seconds for them. */
  void awaitTasks(long millis) {
    CompletableFuture.allOf(
            tasks.stream().map(LeaderThread::close).toArray(CompletableFuture[]::new))
        .thenApply(ended -> true)
        .completeOnTimeout(false, millis, TimeUnit.MILLISECONDS)
        .join();
  }

  private void call(LongConsumer listener, long value) {
    try {
      listener.accept(value);
    } catch (Throwable e) {
      // The others must learn of the change, too: one of them ends the work of a former leader.
      LOG.error("{}: a listener of the leadership has failed", name, e);
    }
  }

  private record Listener(LongConsumer gained, LongConsumer lost) {}
}
