package io.ashlar.benchmarks.storage.adapter;

import java.nio.ByteBuffer;

/** A store whose transactions can read before they write. Used by one thread. */
public interface TransactionalStore extends MeasuredStore {
  /** Reads the balances of two different accounts, and moves an amount, in one transaction. */
  void transfer(byte[] from, byte[] to, long amount) throws Exception;

  /** Reads and deletes an entry that exists, in one transaction, and returns its value. */
  byte[] take(byte[] key) throws Exception;

  /** Returns a balance of eight bytes with an amount added. */
  static byte[] plus(byte[] balance, long amount) {
    return ByteBuffer.allocate(Long.BYTES)
        .putLong(ByteBuffer.wrap(balance).getLong() + amount)
        .array();
  }
}
