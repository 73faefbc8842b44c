package io.ashlar.kv.coordinator;

import io.ashlar.kv.KvException;

/** A read has failed because too many replicas cannot decode their cell of the key. */
public final class UnreadableCellException extends KvException {
  private static final long serialVersionUID = 1L;

  UnreadableCellException(String message) {
    super(message);
  }
}
