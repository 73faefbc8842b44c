package io.ashlar.rpc;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A call as its client sees it before it is sent. Confined to the calling thread. */
public interface OutgoingCall {
  /**
   * Returns the method.
   *
   * @return the names of the service and the method with a slash between them
   */
  String method();

  /**
   * Returns what is sent with the call.
   *
   * @return the metadata
   */
  Metadata metadata();

  /**
   * Replaces what is sent with the call.
   *
   * @param metadata usually {@code metadata().with(key, value)}, or an object that many calls share
   */
  void setMetadata(Metadata metadata);

  /**
   * Adds a listener for the end of the call, after the last attempt.
   *
   * @param listener gets null after a success, otherwise the failure; runs in the thread that takes
   *     the result and must not block
   */
  void onEnd(Consumer<? super @Nullable Throwable> listener);
}
