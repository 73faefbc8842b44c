package io.ashlar.examples.tuning;

/** The versions of the service. Each has the changes of all earlier ones. */
enum Step {
  BASELINE(0, "the original", Profile.WORK),
  INDEX(1, "an index", Profile.WORK),
  JOIN(2, "one query instead of N + 1", Profile.WALL_CLOCK),
  POOL(3, "16 connections instead of 1", Profile.WALL_CLOCK),
  NO_LOCK(4, "no lock around I/O", Profile.ALLOCATION),
  LESS_GARBAGE(5, "less allocation", Profile.WALL_CLOCK),
  CACHE(6, "a cache, and writes in batches", Profile.WORK);

  final int number;
  final String change;

  /** The profile that shows the next problem. */
  final Profile profile;

  Step(int number, String change, Profile profile) {
    this.number = number;
    this.change = change;
    this.profile = profile;
  }

  boolean has(Step other) {
    return number >= other.number;
  }
}
