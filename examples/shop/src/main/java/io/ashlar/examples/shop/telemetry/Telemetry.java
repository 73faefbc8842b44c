package io.ashlar.examples.shop.telemetry;

import static java.util.Objects.requireNonNull;

import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.core.instrument.observation.MeterObservationHandler;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationPredicate;
import io.opentelemetry.api.OpenTelemetry;
import javax.sql.DataSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;
import org.springframework.http.server.observation.ServerRequestObservationContext;
import org.springframework.util.function.SingletonSupplier;

/** The spans and meters that Spring Boot and Ashlar's starter do not supply. */
@Configuration(proxyBeanMethods = false)
@Profile("observe")
public class Telemetry {

  @Bean
  ExemplarSource exemplarSource() {
    return new ExemplarSource();
  }

  /** Scrapes and probes would outnumber the requests of customers. */
  @Bean
  ObservationPredicate ignoreActuator() {
    return (name, context) ->
        !(context instanceof ServerRequestObservationContext http
            && requireNonNull(http.getCarrier()).getRequestURI().startsWith("/actuator/"));
  }

  /** Boot would time every observation, but calls and messages have meters of their own. */
  @Bean
  static BeanPostProcessor timeOnlyRequests() {
    return new BeanPostProcessor() {
      @Override
      public Object postProcessAfterInitialization(Object bean, String name) {
        return bean instanceof DefaultMeterObservationHandler all ? new RequestTimers(all) : bean;
      }
    };
  }

  private record RequestTimers(DefaultMeterObservationHandler timers)
      implements MeterObservationHandler<Observation.Context> {
    @Override
    public boolean supportsContext(Observation.Context context) {
      return context instanceof ServerRequestObservationContext;
    }

    @Override
    public void onStart(Observation.Context context) {
      timers.onStart(context);
    }

    @Override
    public void onStop(Observation.Context context) {
      timers.onStop(context);
    }
  }

  @Bean
  static BeanPostProcessor traceDataSource(ObjectProvider<OpenTelemetry> openTelemetry) {
    return new BeanPostProcessor() {
      @Override
      public Object postProcessAfterInitialization(Object bean, String name) {
        return bean instanceof DataSource pool
            ? new TracedDataSource(
                pool,
                SingletonSupplier.of(() -> openTelemetry.getObject().getTracer("jdbc"))::obtain)
            : bean;
      }
    };
  }
}
