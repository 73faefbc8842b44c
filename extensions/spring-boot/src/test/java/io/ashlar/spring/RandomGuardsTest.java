package io.ashlar.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.testkit.random.Seeds;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.Advisor;
import org.springframework.aop.interceptor.ExposeInvocationInterceptor;
import org.springframework.aop.support.NameMatchMethodPointcutAdvisor;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Role;
import reactor.core.publisher.Mono;

/** Starts applications with random guards around each kind of method, and counts the runs. */
class RandomGuardsTest {
  private static final List<String> PARTS =
      List.of(
          "retry.initial-backoff=0",
          "time-limit=1m",
          "bulkhead.max-wait=1m",
          "rate-limit.max-wait=1m",
          "deadline=1m",
          "breaker.enabled=true");

  static class Blocking {
    @Guarded("a")
    public String run(Supplier<String> body) {
      return body.get();
    }
  }

  static class Staged {
    @Guarded("a")
    public CompletionStage<String> run(Supplier<String> body) {
      return CompletableFuture.supplyAsync(body, Runnable::run);
    }
  }

  static class Reactive {
    @Guarded("a")
    public Mono<String> run(Supplier<String> body) {
      return Mono.fromSupplier(body);
    }
  }

  @Guarded(value = "a", idempotent = true)
  static class Idempotent {
    public String blocking(Supplier<String> body) {
      return body.get();
    }

    public CompletionStage<String> staged(Supplier<String> body) {
      return CompletableFuture.supplyAsync(body, Runnable::run);
    }

    public Mono<String> reactive(Supplier<String> body) {
      return Mono.fromSupplier(body);
    }
  }

  /** Like the advice of an aspect, it runs inside the guard and asks Spring for its invocation. */
  static class InnerAdvice {
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static Advisor innerAdvisor() {
      MethodInterceptor advice =
          invocation ->
              ExposeInvocationInterceptor.currentInvocation() == invocation
                  ? invocation.proceed()
                  : null;
      NameMatchMethodPointcutAdvisor advisor = new NameMatchMethodPointcutAdvisor(advice);
      advisor.setMappedNames("blocking", "staged", "reactive");
      advisor.setClassFilter(Idempotent.class::equals);
      return advisor;
    }
  }

  private record Kind<B>(String name, Class<B> bean, BiFunction<B, Supplier<String>, String> call) {
    String call(ApplicationContext context, Supplier<String> body) {
      return call.apply(context.getBean(bean), body);
    }
  }

  private static final List<Kind<?>> KINDS =
      List.of(
          new Kind<>("blocking", Blocking.class, Blocking::run),
          new Kind<>(
              "staged", Staged.class, (bean, body) -> bean.run(body).toCompletableFuture().join()),
          new Kind<>("reactive", Reactive.class, (bean, body) -> bean.run(body).block()),
          new Kind<>("idempotent blocking", Idempotent.class, Idempotent::blocking),
          new Kind<>(
              "idempotent staged",
              Idempotent.class,
              (bean, body) -> bean.staged(body).toCompletableFuture().join()),
          new Kind<>(
              "idempotent reactive",
              Idempotent.class,
              (bean, body) -> bean.reactive(body).block()));

  @Seeds(value = 2, quick = 1)
  void onlyAnIdempotentMethodRunsTwice(RandomGenerator random) {
    Set<Object> sampled = new HashSet<>();
    // Each kind of method meets each part alone, and then random combinations.
    for (Kind<?> kind : KINDS) {
      for (int round = 0; round < PARTS.size() + 3; round++) {
        List<String> parts =
            round < PARTS.size()
                ? List.of(PARTS.get(round))
                : PARTS.stream().filter(part -> random.nextInt(3) == 0).toList();
        sampled.add(check(kind, parts, random.nextInt(4)));
      }
    }
    assertThat(sampled).containsExactlyInAnyOrder("rejected", "failed", "succeeded");
  }

  private static String check(Kind<?> kind, List<String> parts, int failures) {
    boolean hasRetry = parts.contains(PARTS.get(0));
    boolean waitsAsynchronously =
        !kind.name().equals("blocking") && parts.toString().contains("max-wait");
    boolean isRejected =
        kind.bean() != Idempotent.class
            && (hasRetry || parts.contains(PARTS.get(1)) || waitsAsynchronously);
    int attempts = hasRetry ? 3 : 1;
    String[] properties =
        Stream.concat(parts.stream(), Stream.of("bulkhead.max-calls=1", "rate-limit.permits=100"))
            .map(part -> "ashlar.guards.a." + part)
            .toArray(String[]::new);
    String situation = kind.name() + " with " + parts + " and " + failures + " failures";

    Applications.runner(kind.bean, InnerAdvice.class)
        .withPropertyValues(properties)
        .run(context -> {
          if (isRejected) {
            assertThat(Applications.messages(context.getStartupFailure()))
                .as(situation)
                .contains("set idempotent = true");
            return;
          }
          assertThat(context).as(situation).hasNotFailed();
          AtomicInteger runs = new AtomicInteger();
          Supplier<String> body =
              () -> {
                if (runs.incrementAndGet() <= failures) {
                  throw new IllegalStateException("busy");
                }
                return "done";
              };
          if (failures < attempts) {
            assertThat(kind.call(context, body)).as(situation).isEqualTo("done");
          } else {
            assertThatThrownBy(() -> kind.call(context, body), situation)
                .hasMessageContaining("busy");
          }
          assertThat(runs).as(situation).hasValue(Math.min(failures + 1, attempts));
        });
    return isRejected ? "rejected" : failures < attempts ? "succeeded" : "failed";
  }
}
