package io.ashlar.raft;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongConsumer;

/**
 * Reports when this member becomes the leader of its cluster and when it stops being one.
 *
 * <p>Each leadership has a fencing token, the term of the election. Tokens increase from one
 * leadership to the next, over all members. A member learns of the end of its leadership a moment
 * after another one can have taken over, or much later if its process was suspended. Therefore a
 * leader passes its token on to whatever it changes, and that rejects smaller tokens, as {@link
 * FencedResource} does.
 *
 * <p>A leadership is reported once a majority has confirmed it and the {@link StateMachine} of this
 * member has applied all earlier commands. Thread-safe.
 */
public interface Leadership {
  /**
   * Returns the fencing token if this member leads.
   *
   * @return the token, or nothing if another member leads or none does
   */
  OptionalLong token();

  /**
   * Returns the leader that this member knows. It can have been replaced since.
   *
   * @return the name of a member, or nothing if this member knows no leader
   */
  Optional<String> leader();

  /**
   * Adds a listener. If this member leads already, the listener is called soon.
   *
   * @param listener gets the fencing token. Listeners run in one thread, one after the other, so
   *     that a slow one delays the others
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
   * Runs a task whenever this member leads, in a thread of its own. The thread is interrupted when
   * the leadership ends. A task that has not returned by the next leadership delays its next run.
   *
   * @param task runs until it is interrupted. If it throws earlier, it begins again a second later.
   *     If it returns, it runs again with the next leadership
   * @return this object
   */
  Leadership lead(LeaderTask task);
}
