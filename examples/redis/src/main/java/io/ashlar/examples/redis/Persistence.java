package io.ashlar.examples.redis;

/** When writes reach the disk. The README compares the costs. */
enum Persistence {
  /** Never. */
  NONE,
  /** With a periodic copy of all data, like Redis's RDB file. */
  SNAPSHOT,
  /** Each write is logged, and the log is synced each second: {@code appendfsync everysec}. */
  EVERYSEC,
  /** Each write is logged and synced before any client sees it: {@code appendfsync always}. */
  ALWAYS
}
