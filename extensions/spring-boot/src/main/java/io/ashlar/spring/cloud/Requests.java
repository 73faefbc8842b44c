package io.ashlar.spring.cloud;

import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.LoadBalancerRequest;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.RequestData;
import org.springframework.cloud.client.loadbalancer.RequestDataContext;
import org.springframework.cloud.client.loadbalancer.RetryableRequestContext;

/** Reads the request data and attributes that Spring Cloud's clients and our filters supply. */
final class Requests {
  private Requests() {}

  /**
   * Returns whether a call will follow the choice, and will have a lease. That is not the case if
   * the application only asks for an instance, without passing a request.
   */
  static boolean willBeCounted(@Nullable Request<?> request) {
    return request != null
        && (request instanceof LoadBalancerRequest<?>
            || request.getContext() instanceof RequestDataContext)
        && !isWebSocket(request);
  }

  /**
   * Returns whether the request is a WebSocket handshake. Such calls get no lease, because Gateway
   * reports success once the client is upgraded, even if the server is dead.
   */
  static boolean isWebSocket(Request<?> request) {
    RequestData requestData = dataOf(request);
    return requestData != null
        && requestData.getHeaders() != null
        && "websocket".equalsIgnoreCase(requestData.getHeaders().getUpgrade());
  }

  static @Nullable Object attribute(Request<?> request, String name) {
    RequestData requestData = dataOf(request);
    return requestData == null || requestData.getAttributes() == null
        ? null
        : requestData.getAttributes().get(name);
  }

  /**
   * Returns the ids of the servers that earlier attempts have used. A blocking client reports only
   * the previous server. Spring should exclude that server itself, but fails to if the server
   * appears in the list several times because of its weight.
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
