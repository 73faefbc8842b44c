package io.ashlar.loadbalancer.proxy.relay;

import io.ashlar.loadbalancer.proxy.config.ListenerConfig;
import io.ashlar.loadbalancer.proxy.message.Sender;

/** What an {@link Exchange} knows about the connection that its request has come from. */
public interface ClientConnection {
  ProxyLoop loop();

  Sender peer();

  /** Returns the current options of the listener. */
  ListenerConfig listener();

  /** Records that a part of a body was passed on, in either direction. */
  void recordProgress(int bytes);
}
