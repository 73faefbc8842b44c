package io.ashlar.loadbalancer.proxy;

import org.jspecify.annotations.Nullable;

/**
 * A configuration that cannot be used. The message names the file, the option or line, and the
 * problem. Neither it nor its cause quotes invalid text from the file, which could be a secret.
 */
public final class ProxyConfigException extends RuntimeException {
  private static final long serialVersionUID = 1;

  ProxyConfigException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
