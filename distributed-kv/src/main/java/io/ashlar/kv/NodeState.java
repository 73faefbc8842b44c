package io.ashlar.kv;

/** The state of a node. {@link KvStore#describe} explains it. */
public enum NodeState {
  /** The cluster has not formed, or has not registered this start of the node yet. */
  STARTING,

  /** The node is copying data that it missed or lost. It does not count toward quorums. */
  CATCHING_UP,

  /** The cluster has confirmed that the node has all its data. It counts toward quorums. */
  SERVING,

  /**
   * The node cannot write to its disk, has found a corrupt file or forked metadata, or has a
   * directory while its cluster runs without directories, or vice versa.
   */
  FAILED,

  /** The node has left the cluster, and can be stopped. */
  NOT_A_MEMBER,

  /** The node was closed. Only the node itself reports this. */
  CLOSED,

  /** There is no connection with the node. Only other processes report this. */
  UNREACHABLE
}
