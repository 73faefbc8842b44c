package io.ashlar.rpc;

import java.lang.reflect.Method;
import java.net.InetSocketAddress;
import java.security.Principal;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A call as its server sees it. Thread-safe. */
public interface IncomingCall {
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
   * Returns the caller's address.
   *
   * @return the other side of the connection
   */
  InetSocketAddress remoteAddress();

  /**
   * Returns the identity that the caller has proven with a certificate.
   *
   * @return the subject of the certificate, or null without mutual TLS
   */
  @Nullable Principal peer();

  /**
   * Returns whether the caller has stopped waiting for the result. A long calculation may check
   * this from time to time.
   *
   * @return true once the call was cancelled, its deadline passed or the connection was lost
   */
  boolean isCancelled();

  /** {@return the method of the service's interface, for example to read its annotations} */
  Method javaMethod();

  /**
   * Sets the metadata to send with the response or the failure.
   *
   * @param metadata replaces an earlier value
   */
  void setResponseMetadata(Metadata metadata);

  /**
   * Adds an action that runs once if the caller gives up, the connection is lost or the deadline
   * passes, or immediately if that has already happened. The server's own clock ends a call at its
   * deadline, so this does not depend on a message from the caller. The server never cancels the
   * future of a handler, because other calls may share it. A handler that owns its future can
   * cancel it in this action.
   *
   * @param action runs in a thread of the transport and must not block
   */
  void onCancel(Runnable action);

  /**
   * {@return the identity that the server's {@link Authenticator} has established, or null if the
   * server has none}
   */
  @Nullable Principal principal();

  /**
   * Adds a listener for the end of the call, including the handler's future or stream.
   *
   * @param listener gets null after a success, otherwise the failure, whose cause is the exception
   *     of the handler; must not block
   */
  void onEnd(Consumer<? super @Nullable RpcException> listener);
}
