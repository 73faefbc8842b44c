package io.ashlar.benchmarks.suites.log;

import io.ashlar.benchmarks.harness.fork.Adapters;
import java.nio.file.Path;

/**
 * The operations of a log under measurement. Each system has one final class, so that a fork sees
 * one receiver type.
 */
public interface LogSubject extends AutoCloseable {
  /** Length of each record. */
  int RECORD_BYTES = 100;

  /**
   * Opens the log in a folder, which may be empty. Called once, before all other methods.
   *
   * @param forced whether records are fsynced to disk, or only passed to the operating system
   * @param reader receives the records that the log has, oldest first
   */
  void open(Path folder, boolean forced, Reader reader);

  /**
   * Appends a record several times, and returns when the operating system has all of them. Called
   * by one thread at a time.
   */
  void append(byte[] record, int times);

  /** Appends a record and fsyncs it to disk. May be called by any number of threads. */
  void force(byte[] record);

  /**
   * Frees the space of all records, so that a fast log does not fill the disk. Called by the thread
   * that appends.
   */
  void release();

  @Override
  void close();

  /** Receives records. */
  @FunctionalInterface
  interface Reader {
    /** Receives a record. It may be read until this method returns. */
    void read(byte[] bytes, int offset, int length);
  }

  /** Returns a new adapter of the given class, which is not open yet. */
  static LogSubject named(String adapter) {
    return Adapters.create(adapter, LogSubject.class);
  }
}
