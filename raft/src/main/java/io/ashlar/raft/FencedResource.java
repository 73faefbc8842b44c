package io.ashlar.raft;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A resource that only the newest leader can use.
 *
 * <p>A process that was suspended, for example by a long garbage collection, may wake up believing
 * that it is still the leader although another member has taken over. No election protocol can
 * prevent this: between the check and the use of a resource any amount of time can pass. Therefore
 * each leadership has a fencing token, and the resource rejects a token that is smaller than one it
 * has already seen.
 *
 * <p>Use this class in the process that owns the resource, for example in the server that all
 * leaders write to. It keeps the newest token in memory. A resource that outlives its process must
 * store the token together with its data, as in {@code UPDATE report SET text = ?, token = ? WHERE
 * token <= ?}.
 *
 * <p>Thread-safe: calls are serialized by a lock.
 *
 * @param <T> the resource
 */
public final class FencedResource<T> {
  @GuardedBy("lock")
  private final T resource;

  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private long newestToken;

  private FencedResource(T resource) {
    this.resource = resource;
  }

  /**
   * Guards a resource.
   *
   * @param resource the resource to guard; from now on, access it only through the returned object
   * @param <T> the resource
   * @return the guarded resource, which accepts any token above 0
   */
  public static <T> FencedResource<T> of(T resource) {
    return new FencedResource<>(Objects.requireNonNull(resource, "resource"));
  }

  /**
   * Runs an action on the resource, unless the fencing token is stale.
   *
   * @param token the token from {@link LeaderTask#run} or {@link Leadership#token}
   * @param call the action, which runs under this object's lock
   * @param <X> the exception that the action can throw
   * @throws StaleTokenException if the resource was used with a greater token before. The call was
   *     not made
   * @throws X if the call throws it
   */
  public <X extends Exception> void use(long token, Use<? super T, X> call) throws X {
    lock.lock();
    try {
      if (token < newestToken) {
        throw new StaleTokenException(token, newestToken);
      }
      newestToken = token;
      call.use(resource);
    } finally {
      lock.unlock();
    }
  }

  /**
   * An action on a resource.
   *
   * @param <T> the resource
   * @param <X> the exception that it can throw
   */
  @FunctionalInterface
  public interface Use<T, X extends Exception> {
    /**
     * Uses the resource.
     *
     * @param resource the resource
     * @throws X if that fails
     */
    void use(T resource) throws X;
  }
}
