package io.ashlar.raft;

import io.ashlar.resilience.Outcome;

/**
 * Thrown when a {@link FencedResource} rejects a call because it has already seen a greater fencing
 * token.
 */
public final class StaleTokenException extends RaftException {
  private static final long serialVersionUID = 1;

  /** The token of the rejected call. */
  private final long token;

  /** The greatest token that the resource has seen. */
  private final long newestToken;

  StaleTokenException(long token, long newestToken) {
    super(
        "the token "
            + token
            + " is stale: the resource was used with token "
            + newestToken
            + " since");
    this.token = token;
    this.newestToken = newestToken;
  }

  /**
   * Returns the token of the rejected call.
   *
   * @return the smaller token
   */
  public long token() {
    return token;
  }

  /**
   * Returns the greatest token that the resource has seen.
   *
   * @return the greater token
   */
  public long newestToken() {
    return newestToken;
  }

  /** Returns {@link Outcome#NONE}: the resource works, and has rejected a former leader. */
  @Override
  public Outcome outcome() {
    return Outcome.NONE;
  }

  @Override
  public boolean maybeExecuted() {
    return false;
  }
}
