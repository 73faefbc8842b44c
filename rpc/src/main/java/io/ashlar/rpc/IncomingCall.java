package io.ashlar.rpc;

import io.ashlar.rpc.call.CallScope;
import java.net.InetSocketAddress;
import java.security.Principal;
import org.jspecify.annotations.Nullable;

/** A call as its server sees it. Thread-safe. */
public interface IncomingCall {
  /**
   * Returns the call that the current thread executes.
   *
   * @return the call, or null outside of a handler
   */
  static @Nullable IncomingCall current() {
    return CallScope.current();
  }

  /**
   * Returns the method.
   *
   * @return the names of the service and the method with a slash between them
   */
  String method();

  /**
   * Returns what the caller has sent with the call.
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
   * Returns whether the caller no longer waits. A long calculation may check this from time to
   * time.
   *
   * @return true once the call was cancelled, its deadline passed or the connection was lost
   */
  boolean isCancelled();
}
