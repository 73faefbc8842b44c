package io.ashlar.cache.redis;

import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.api.async.RedisAsyncCommands;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A request that may be sent several times before its caller gets a result, because a server of a
 * cluster can redirect it.
 *
 * @param commands sends the request on a connection
 * @param result what the caller waits for
 */
record ClusterRequest<T>(
    Function<RedisAsyncCommands<byte[], byte[]>, CompletionStage<T>> commands,
    CompletableFuture<T> result) {

  /** Sends the request once. The returned future never fails. */
  CompletableFuture<Attempt<T>> attempt(RedisAsyncCommands<byte[], byte[]> connection) {
    return commands
        .apply(connection)
        .handle((response, failure) -> new Attempt<>(this, response, failure))
        .toCompletableFuture();
  }

  /** Returns the attempt of a request that could not be sent. */
  Attempt<T> failed(Throwable failure) {
    return new Attempt<>(this, null, failure);
  }

  /** The outcome of sending a request once. */
  record Attempt<T>(ClusterRequest<T> request, @Nullable T response, @Nullable Throwable failure) {
    /** Returns the server's error reply, or the empty string if there was none. */
    String errorReply() {
      Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
      return cause instanceof RedisCommandExecutionException
          ? String.valueOf(cause.getMessage())
          : "";
    }

    /** Makes this outcome the caller's result. */
    void deliver() {
      if (failure == null) {
        request.result.complete(response);
      } else {
        request.result.completeExceptionally(failure);
      }
    }
  }
}
