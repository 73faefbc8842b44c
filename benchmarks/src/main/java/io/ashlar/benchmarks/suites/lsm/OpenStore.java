package io.ashlar.benchmarks.suites.lsm;

import io.ashlar.benchmarks.harness.fork.TemporaryFolder;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** The store that a fork measures. Subclasses open it. */
@State(Scope.Benchmark)
public abstract class OpenStore {
  /** Class name of the adapter. */
  @Param("io.ashlar.benchmarks.suites.lsm.AshlarStore")
  public String adapter = "";

  final TemporaryFolder folder = TemporaryFolder.create();

  /** Set once, before any measurement. */
  @Nullable StoreSubject opened;

  private final Queue<StoreSubject.Walk> walks = new ConcurrentLinkedQueue<>();

  StoreSubject store() {
    return Objects.requireNonNull(opened, "not open");
  }

  /**
   * Opens an iterator that is closed before the store. A state of its own could not ensure that,
   * because JMH tears the store down first.
   */
  StoreSubject.Walk walk() {
    StoreSubject.Walk walk = store().walk();
    walks.add(walk);
    return walk;
  }

  /** Closes the store and deletes its files. */
  @TearDown
  public void delete() {
    walks.forEach(StoreSubject.Walk::close);
    store().close();
    folder.close();
  }
}
