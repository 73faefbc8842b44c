package io.ashlar.coordination.raft;

import io.ashlar.coordination.BackendUnavailableException;
import io.ashlar.coordination.UnknownUpdateOutcomeException;
import io.ashlar.coordination.engine.Feed;
import io.ashlar.coordination.engine.Store;
import io.ashlar.coordination.engine.Versioned;
import io.ashlar.raft.RaftException;
import io.ashlar.raft.map.Condition;
import io.ashlar.raft.map.KeyValue;
import io.ashlar.raft.map.Operation;
import io.ashlar.raft.map.ReplicatedMap;
import io.ashlar.raft.map.Transaction;
import io.ashlar.raft.map.TransactionResult;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.DeadlineExceededException;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Implements {@link Store} on a replicated map. */
record MapStore(ReplicatedMap map) implements Store {
  /**
   * Makes a call and translates Raft's exceptions. Use it only if the caller does not need to know
   * whether a failed call took effect.
   */
  static <T extends @Nullable Object> T call(Supplier<T> request) {
    try {
      return request.get();
    } catch (RaftException e) {
      throw new BackendUnavailableException(String.valueOf(e.getMessage()), e);
    } catch (DeadlineExceededException e) {
      // If the caller has no deadline, the client's own timeout expired while it waited for a
      // lease.
      throw Deadline.current() != null
          ? e
          : new BackendUnavailableException("no lease was granted in time", e);
    }
  }

  private static Versioned convert(KeyValue entry) {
    return new Versioned(entry.key(), entry.value(), entry.revision());
  }

  @Override
  public @Nullable Versioned get(String key) {
    return call(() -> Optional.ofNullable(map.entry(key))).map(MapStore::convert).orElse(null);
  }

  @Override
  public long commit(String key, long revision, byte[] value) {
    try {
      TransactionResult result =
          map.transact(
              Transaction.when(Condition.revisionIs(key, revision))
                  .then(Operation.put(key, value)));
      return result.succeeded() ? result.revision() : 0;
    } catch (RaftException e) {
      String reason = String.valueOf(e.getMessage());
      throw e.maybeExecuted()
          ? new UnknownUpdateOutcomeException(reason, e)
          : new BackendUnavailableException(reason, e);
    }
  }

  @Override
  public Feed<Optional<Versioned>> watch(String key) {
    return new PrefixFeed<>(
            map,
            key,
            entry -> Optional.of(convert(entry)).filter(any -> entry.key().equals(key)),
            entry -> false)
        .map(entries -> entries.stream().findFirst());
  }
}
