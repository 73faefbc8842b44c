package io.ashlar.spring.cloud;

import org.springframework.cloud.gateway.filter.GatewayFilterChain;
import org.springframework.cloud.gateway.filter.GlobalFilter;
import org.springframework.cloud.gateway.filter.ReactiveLoadBalancerClientFilter;
import org.springframework.core.Ordered;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.http.server.reactive.ServerHttpRequest;
import org.springframework.http.server.reactive.ServerHttpRequestDecorator;
import org.springframework.web.server.ServerWebExchange;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Reports to the {@link LeaseLifecycle} the cancellation and the {@link Upload} of a call through
 * the reactive Gateway. It runs just outside Gateway's balancing filter, once for each attempt. All
 * attempts share their {@link TriedServers}.
 */
final class ReactiveGatewayFilter implements GlobalFilter, Ordered {
  @Override
  public int getOrder() {
    return ReactiveLoadBalancerClientFilter.LOAD_BALANCER_CLIENT_FILTER_ORDER - 1;
  }

  @Override
  public Mono<Void> filter(ServerWebExchange exchange, GatewayFilterChain chain) {
    Disposable.Swap cancellation = Disposables.swap();
    Upload upload = new Upload();
    exchange.getAttributes().put(LeaseLifecycle.CANCELLATION, cancellation);
    exchange.getAttributes().put(Upload.ATTRIBUTE, upload);
    exchange.getAttributes().computeIfAbsent(TriedServers.ATTRIBUTE, any -> new TriedServers());
    ServerHttpRequest watched =
        new ServerHttpRequestDecorator(exchange.getRequest()) {
          @Override
          public Flux<DataBuffer> getBody() {
            return super.getBody().doFirst(upload::start).doOnComplete(upload::finish);
          }
        };
    return chain
        .filter(exchange.mutate().request(watched).build())
        .doFinally(signal -> cancellation.dispose());
  }
}
