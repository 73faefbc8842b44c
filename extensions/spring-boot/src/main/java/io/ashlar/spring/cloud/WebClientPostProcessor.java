package io.ashlar.spring.cloud;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancedExchangeFilterFunction;
import org.springframework.util.ReflectionUtils;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ExchangeFilterFunction;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;

/**
 * Reports the cancellation of a {@code WebClient}'s call to the {@link LeaseLifecycle}.
 *
 * <p>It wraps Spring Cloud's filter bean rather than the {@code @LoadBalanced} builders, because
 * applications also add that bean to builders of their own. They inject it by its class, so the
 * wrapper is a proxy of that class.
 */
final class WebClientPostProcessor implements BeanPostProcessor {
  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    if (!(bean instanceof LoadBalancedExchangeFilterFunction balancing)) {
      return bean;
    }
    ExchangeFilterFunction watched = reportingCancellations(balancing);
    MethodInterceptor redirection =
        call -> {
          Method filterMethod =
              ReflectionUtils.findMethod(
                  ExchangeFilterFunction.class,
                  call.getMethod().getName(),
                  call.getMethod().getParameterTypes());
          return filterMethod == null
              ? call.proceed()
              : AopUtils.invokeJoinpointUsingReflection(watched, filterMethod, call.getArguments());
        };
    ProxyFactory proxy = new ProxyFactory(bean);
    proxy.setProxyTargetClass(!Modifier.isFinal(bean.getClass().getModifiers()));
    proxy.addAdvice(redirection);
    return proxy.getProxy(bean.getClass().getClassLoader());
  }

  private static ExchangeFilterFunction reportingCancellations(ExchangeFilterFunction balancing) {
    return (request, next) ->
        Mono.defer(() -> {
          Disposable.Swap cancellation = Disposables.swap();
          ClientRequest watched =
              ClientRequest.from(request)
                  .attribute(LeaseLifecycle.CANCELLATION, cancellation)
                  .attribute(TriedServers.ATTRIBUTE, new TriedServers())
                  .build();
          return balancing.filter(watched, next).doFinally(signal -> cancellation.dispose());
        });
  }
}
