package io.ashlar.kv.coordinator;

/** The kinds of calls, as metrics show them. */
public enum OperationKind {
  READ(0),
  WRITE(1),
  SCAN(2);

  /** The ordinal, which is used to index the counters. */
  final int index;

  OperationKind(int index) {
    this.index = index;
  }
}
