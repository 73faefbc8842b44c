package io.ashlar.kv;

/** Where each node keeps its replicas of a bucket, and which failures of the node they survive. */
public enum BucketStorage {
  /**
   * In memory. A node that restarts copies everything from the other nodes. If all nodes stop, the
   * data is gone.
   */
  MEMORY,

  /**
   * On disk, acknowledged when the operating system has the data. Survives a crash of all
   * processes. If all nodes lose power at the same time, the last writes may be lost.
   */
  OS_BUFFERED,

  /**
   * On disk, acknowledged after an fsync. Survives a power loss on all nodes. The default if the
   * nodes have directories.
   */
  SYNC
}
