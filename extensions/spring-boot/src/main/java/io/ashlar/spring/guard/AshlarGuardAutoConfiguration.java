package io.ashlar.spring.guard;

import io.ashlar.resilience.FailureKind;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.metrics.ResilienceMetrics;
import io.ashlar.spring.config.ConditionalOnPart;
import io.ashlar.spring.config.Part;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import org.springframework.aop.config.AopConfigUtils;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Role;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.http.HttpStatusCode;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.web.ErrorResponse;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.client.RestClientResponseException;
import org.springframework.web.servlet.HandlerExceptionResolver;

/** Builds the guards, and connects them to proxies, meters and Spring's web modules. */
@AutoConfiguration
@ConditionalOnClass(Guard.class)
@EnableConfigurationProperties(GuardProperties.ByName.class)
@ConditionalOnPart
class AshlarGuardAutoConfiguration {
  /** Eager, so that an invalid value fails the startup even with lazy initialization. */
  @Bean
  @Lazy(false)
  Guards ashlarGuards(GuardProperties.ByName properties, Environment environment) {
    return new Guards(properties, Part.GUARDS.isDisabled(environment));
  }

  /**
   * Classifies driver timeouts if spring-web is absent. If it is present, the rule that {@link
   * StatusCodes} registers does this instead.
   */
  @Bean
  @Lazy(false)
  @ConditionalOnMissingClass("org.springframework.web.client.RestClientResponseException")
  FailureKind.Registration ashlarDriverTimeouts() {
    return FailureKind.register(Exception.class, FailureRules::timeoutOfADriver);
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnPart(Part.GUARDS)
  @Import(Proxies.class)
  static class Methods {
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static GuardedAdvisor ashlarGuardedAdvisor(ConfigurableListableBeanFactory beans) {
      return new GuardedAdvisor(beans);
    }
  }

  static final class Proxies implements ImportBeanDefinitionRegistrar {
    @Override
    public void registerBeanDefinitions(
        AnnotationMetadata metadata, BeanDefinitionRegistry registry) {
      AopConfigUtils.registerAutoProxyCreatorIfNecessary(registry);
    }
  }

  /**
   * Classifies a 4xx as an application error rather than a service failure, whether the method
   * received that status from another service or threw it itself.
   */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(RestClientResponseException.class)
  static class StatusCodes {
    private static final String WEB_CLIENT_ERROR =
        "org.springframework.web.reactive.function.client.WebClientResponseException";

    @Bean
    @Lazy(false)
    FailureKind.Registration ashlarClientErrors() {
      return FailureKind.register(
          Exception.class,
          e -> isClientError(e) ? FailureKind.APPLICATION_ERROR : FailureRules.timeoutOfADriver(e));
    }

    private static boolean isClientError(Exception failure) {
      if (failure instanceof RestClientResponseException received) {
        return received.getStatusCode().is4xxClientError();
      }
      if (failure instanceof ErrorResponse thrown) {
        return thrown.getStatusCode().is4xxClientError();
      }
      if (FailureRules.classNamesOf(failure).anyMatch(WEB_CLIENT_ERROR::equals)) {
        return ReflectionUtils.invokeMethod(
                    ClassUtils.getMethod(failure.getClass(), "getStatusCode"), failure)
                instanceof HttpStatusCode status
            && status.is4xxClientError();
      }
      ResponseStatus declared =
          AnnotatedElementUtils.findMergedAnnotation(failure.getClass(), ResponseStatus.class);
      return declared != null && declared.code().is4xxClientError();
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(HandlerExceptionResolver.class)
  @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
  static class Responses {
    @Bean
    RejectionResolver ashlarRejectionResolver() {
      return new RejectionResolver();
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
  static class ReactiveResponses {
    @Bean
    ReactiveRejections ashlarReactiveRejections() {
      return new ReactiveRejections();
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MeterBinder.class)
  static class Meters {
    @Bean
    ResilienceMetrics ashlarGuardMetrics(Guards guards) {
      ResilienceMetrics metrics = new ResilienceMetrics();

      for (NamedGuard guard : guards.all()) {
        Optional.ofNullable(guard.retry).ifPresent(metrics::retry);
        Optional.ofNullable(guard.breaker).ifPresent(metrics::breaker);
        Optional.ofNullable(guard.rateLimiter).ifPresent(metrics::rateLimiter);
        Optional.ofNullable(guard.keyedLimiter).ifPresent(metrics::keyedLimiter);
        Optional.ofNullable(guard.timeLimiter).ifPresent(metrics::timeLimiter);
        Optional.ofNullable(guard.bulkhead).ifPresent(metrics::bulkhead);
      }
      return metrics;
    }

    @Bean
    MeterBinder ashlarBreakerOutcomes(Guards guards) {
      return registry -> {
        for (NamedGuard guard : guards.all()) {
          CircuitBreaker breaker = guard.breaker;
          if (breaker != null) {
            Map.of("successful", guard.successes, "failed", guard.failures)
                .forEach((outcome, count) ->
                    FunctionCounter.builder(
                            "ashlar.resilience.circuitbreaker.completed",
                            count,
                            LongAdder::doubleValue)
                        .description("Calls that the breaker has judged")
                        .tags("name", breaker.name(), "outcome", outcome)
                        .register(registry));
          }
        }
      };
    }
  }
}
