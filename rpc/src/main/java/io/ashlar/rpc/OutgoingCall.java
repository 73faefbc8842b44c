package io.ashlar.rpc;

import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One attempt of a call, as its client sees it before it is sent. Confined to the calling thread.
 */
public interface OutgoingCall {
  /**
   * Returns the method.
   *
   * @return the names of the service and the method with a slash between them
   */
  String method();

  /**
   * Returns the request metadata.
   *
   * @return the metadata
   */
  Metadata metadata();

  /**
   * Replaces the request metadata.
   *
   * @param metadata usually {@code metadata().with(key, value)}, or an object that many calls share
   */
  void setMetadata(Metadata metadata);

  /**
   * Adds a listener for the end of this attempt.
   *
   * @param listener gets null after a success, otherwise the failure; runs in the thread that takes
   *     the result and must not block
   */
  void onEnd(Consumer<? super @Nullable Throwable> listener);

  /** {@return the method of the service's interface, for example to read its annotations} */
  Method javaMethod();

  /** {@return the number of this attempt, from 1} */
  int attempt();

  /**
   * {@return the metadata that the server sent with its response} It is empty before {@link
   * #onEnd}.
   */
  Metadata responseMetadata();

  /**
   * {@return a thread-safe map for the state of interceptors, which all attempts of the call share}
   */
  Map<Object, Object> attributes();

  /** {@return the time until the call's deadline, which an interceptor must not wait beyond} */
  Duration timeLeft();
}
