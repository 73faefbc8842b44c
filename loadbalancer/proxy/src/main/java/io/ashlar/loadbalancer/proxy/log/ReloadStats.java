package io.ashlar.loadbalancer.proxy.log;

import java.util.concurrent.atomic.AtomicLong;

/** Counts the changes of the configuration. Thread-safe. */
public final class ReloadStats {
  private final AtomicLong applied = new AtomicLong();
  private final AtomicLong rejected = new AtomicLong();
  private volatile String error = "";

  public void apply() {
    applied.incrementAndGet();
    error = "";
  }

  public void reject(String reason) {
    rejected.incrementAndGet();
    error = reason;
  }

  public long applied() {
    return applied.get();
  }

  public long rejected() {
    return rejected.get();
  }

  /** Returns the reason why the latest change was rejected, or an empty string. */
  public String error() {
    return error;
  }

  /** Clears the error, because the file equals the running configuration again. */
  public void clearError() {
    error = "";
  }
}
