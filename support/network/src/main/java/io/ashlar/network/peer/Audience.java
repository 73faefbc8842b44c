package io.ashlar.network.peer;

/** The peers that may use a {@link Channel}. */
public enum Audience {
  /** The members of the cluster. */
  MEMBERS,
  /** Members and clients. */
  CLIENTS,
  /**
   * Peers with a {@linkplain PeersBuilder#administrators listed certificate}. Without such a list,
   * the peers that connect over loopback.
   */
  ADMINISTRATORS
}
