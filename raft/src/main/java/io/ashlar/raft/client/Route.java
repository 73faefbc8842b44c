package io.ashlar.raft.client;

import io.ashlar.raft.wire.Reply;
import io.ashlar.raft.wire.Request;
import java.util.Optional;
import java.util.function.Consumer;

/** Carries a {@link Caller}'s requests to the group. Confined to the event loop. */
public interface Route {
  /**
   * Opens the channel for a kind of request if necessary, and returns whether such a request could
   * reach a leader now.
   */
  boolean tryPrepare(Request.Kind kind);

  /**
   * Makes one attempt. Requests arrive in the order of the calls.
   *
   * @param onReply is called once, in a later task of the event loop, unless the route is closed
   */
  void send(Request.Kind kind, byte[] bytes, Consumer<Reply> onReply);

  /** Records that a call has failed or timed out. Called by any thread. */
  default void failed(Request.Kind kind) {}

  /** Schedules a call of {@link Caller#pump}. Called by any thread. */
  void wake();

  /**
   * Returns whether the calling thread is needed to produce replies, so that waiting for one would
   * deadlock. Called by any thread.
   */
  boolean mustNotBlock();

  /** Describes the group as seen from here. Called by any thread. */
  String describe();

  /**
   * Returns an explanation if the seeds disagree about the group, or if the group was replaced.
   * Called by any thread.
   */
  default Optional<String> conflict() {
    return Optional.empty();
  }
}
