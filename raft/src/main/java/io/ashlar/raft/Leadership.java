package io.ashlar.raft;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Reports when this member becomes the leader of its cluster and when it stops being one.
 *
 * <p>Each period of leadership has a fencing token, which is the term of its election. Every new
 * leader gets a greater token than all earlier leaders. A member may learn that it has lost the
 * leadership only after another member has taken over, and much later if its process was suspended.
 * A leader should therefore pass its token to every resource that it changes, and the resource
 * should reject stale tokens, as {@link FencedResource} does.
 *
 * <p>A leadership is reported once a majority has confirmed it and the {@link StateMachine} of this
 * member has applied all earlier commands. Thread-safe.
 */
public sealed interface Leadership permits NodeLeadership {
  /**
   * Returns the fencing token if this member leads.
   *
   * @return the token, or empty if another member leads or none does
   */
  OptionalLong token();

  /**
   * Returns the leader as last known to this member. That leader may have been replaced since.
   *
   * @return the name of a member, or empty if this member knows no leader
   */
  Optional<String> leader();

  /**
   * Adds a listener that is called when this member becomes the leader. If it is already the
   * leader, the listener is called shortly after being added.
   *
   * @param listener receives the fencing token. Listeners run sequentially on one thread, so a slow
   *     listener delays the others
   * @return this object
   */
  Leadership onGained(LongConsumer listener);

  /**
   * Adds a listener that is called when this member no longer leads.
   *
   * @param listener gets the fencing token of the leadership that has ended
   * @return this object
   */
  Leadership onLost(LongConsumer listener);

  /**
   * Adds a listener that is called whenever {@link #leader} changes, on followers too. If a leader
   * is already known, the listener is called shortly after being added. To act as the leader, use
   * {@link #onGained} instead, which waits until this member has applied all earlier commands.
   *
   * @param listener receives the name of the new leader, or empty when this member no longer knows
   *     one
   * @return this object
   */
  Leadership onLeaderChange(Consumer<? super Optional<String>> listener);

  /**
   * Runs a task on a dedicated thread whenever this member is the leader. The thread is interrupted
   * when the leadership ends. If the member is elected again before the task has returned, the next
   * run waits for the previous one.
   *
   * @param task should run until it is interrupted. If it throws earlier, it restarts a second
   *     later. If it returns, it runs again the next time this member is elected
   * @return this object
   */
  Leadership lead(LeaderTask task);
}
