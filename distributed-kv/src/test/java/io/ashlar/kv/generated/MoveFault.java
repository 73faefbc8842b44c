package io.ashlar.kv.generated;

/** The faults that the simulation aims at the steps of a move. */
enum MoveFault {
  KILL,
  KILL_ALL,
  POWER_LOSS,
  /** A node returns with an empty directory. */
  WIPE,
  /** A node returns with an old copy of its directory. */
  ROLLBACK,
  SUSPEND,
  PARTITION,
  WRONG_CLOCK,
  /** The operator requests another membership change. */
  REDIRECT;

  /** Returns the name of a cell in the coverage matrix. */
  String during(MoveStep step) {
    return this + " during " + step;
  }
}
