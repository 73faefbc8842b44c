package io.ashlar.spring.cloud;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The servers that the attempts of one request have used. Our filters supply it as a request
 * attribute. Thread-safe.
 */
final class TriedServers {
  static final String ATTRIBUTE = TriedServers.class.getName();

  /** The endpoint ids by service, because a gateway can forward a request to a fallback. */
  private final Map<String, Set<String>> ids = new ConcurrentHashMap<>();

  /** Returns the live set of a service's endpoint ids. */
  Set<String> of(String service) {
    return ids.computeIfAbsent(service, any -> ConcurrentHashMap.newKeySet());
  }
}
