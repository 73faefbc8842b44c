package io.ashlar.cache.adapter;

/** A cache whose values may be holders, in which an adapter replaces the content itself. */
public interface UpdatableInPlace {
  /** Counts such a replacement as a put in the statistics. It takes no lock. */
  void recordPutInPlace();
}
