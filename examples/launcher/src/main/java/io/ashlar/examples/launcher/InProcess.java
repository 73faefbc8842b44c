package io.ashlar.examples.launcher;

import io.ashlar.testkit.process.ChildJvm;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** A node in this JVM, for quick tests and for debuggers. A kill closes it gracefully. */
final class InProcess implements Incarnation {
  private static final Executor NEW_THREAD = task -> new Thread(task, "node").start();

  private final CompletableFuture<Node> node;
  private @Nullable CompletableFuture<Void> closed;

  InProcess(Class<? extends Node> type, Settings settings) {
    node = CompletableFuture.supplyAsync(() -> NodeMain.create(type, settings), NEW_THREAD);
  }

  @Override
  public boolean isReady() {
    try {
      return node.getNow(null) != null;
    } catch (CompletionException e) {
      throw new IllegalStateException(Console.explain(e.getCause()), e);
    }
  }

  @Override
  public synchronized boolean isAlive() {
    return !node.isCompletedExceptionally() && (closed == null || !closed.isDone());
  }

  @Override
  public State probe() {
    if (!isAlive()) {
      return State.DOWN;
    }
    return node.isDone() ? State.UP : State.STARTING;
  }

  @Override
  public synchronized void kill() {
    if (closed == null) {
      closed = node.thenAcceptAsync(Node::close, NEW_THREAD);
    }
  }

  @Override
  public void terminate() {
    kill();
  }

  @Override
  public ChildJvm process() {
    throw new UnsupportedOperationException("only a process can be suspended and resumed");
  }

  @Override
  public String toString() {
    return "in this process";
  }
}
