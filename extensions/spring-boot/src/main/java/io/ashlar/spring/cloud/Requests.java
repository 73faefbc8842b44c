package io.ashlar.spring.cloud;

import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.LoadBalancerRequest;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.RequestData;
import org.springframework.cloud.client.loadbalancer.RequestDataContext;
import org.springframework.cloud.client.loadbalancer.RetryableRequestContext;

/** Reads what Spring Cloud's clients and our filters say about a request. */
final class Requests {
  private Requests() {}

  /**
   * Returns whether a call will follow the choice, and will have a lease. An application that only
   * asks for an instance describes no call.
   */
  static boolean willBeCounted(@Nullable Request<?> request) {
    return request != null
        && (request instanceof LoadBalancerRequest<?>
            || request.getContext() instanceof RequestDataContext)
        && !isWebSocket(request);
  }

  /**
   * These have no lease, because Gateway reports success once the client is upgraded, even if the
   * server is dead.
   */
  static boolean isWebSocket(Request<?> request) {
    RequestData sent = dataOf(request);
    return sent != null
        && sent.getHeaders() != null
        && "websocket".equalsIgnoreCase(sent.getHeaders().getUpgrade());
  }

  static @Nullable Object attribute(Request<?> request, String name) {
    RequestData sent = dataOf(request);
    return sent == null || sent.getAttributes() == null ? null : sent.getAttributes().get(name);
  }

  /**
   * Returns the ids of the servers that earlier attempts have used. A blocking client knows only
   * the last one, which Spring fails to exclude if its weight repeats it in the list.
   */
  static Set<String> triedIds(Request<?> request, String service) {
    if (attribute(request, TriedServers.ATTRIBUTE) instanceof TriedServers tried) {
      return Set.copyOf(tried.of(service));
    }
    ServiceInstance previous =
        request.getContext() instanceof RetryableRequestContext retry
            ? retry.getPreviousServiceInstance()
            : null;
    return previous == null ? Set.of() : Set.of(InstanceIndex.idOf(previous));
  }

  private static @Nullable RequestData dataOf(Request<?> request) {
    return request.getContext() instanceof RequestDataContext context
        ? context.getClientRequest()
        : null;
  }
}
