package io.ashlar.network.peer;

/** The peers that may use a {@link Channel}. */
public enum Audience {
  /** The members of the cluster. */
  MEMBERS,
  /** Members and clients. */
  CLIENTS,
  /**
   * Peers that connect over loopback, and those with a {@linkplain PeersBuilder#administrators
   * listed certificate}.
   */
  ADMINISTRATORS
}
