package io.ashlar.loadbalancer.proxy.config;

import io.ashlar.loadbalancer.ejection.EjectionBackoff;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.breaker.CircuitBreakerBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The health options of a cluster.
 *
 * @param check null without active checks
 * @param ejection null without passive checks
 * @param failures the results that count against a server
 */
public record HealthConfig(@Nullable Check check, @Nullable Ejection ejection, Failures failures) {
  /**
   * An active health check. The path is null for a check that only opens a TCP connection. A server
   * becomes healthy after {@code rise} consecutive successes, and unhealthy after {@code fall}
   * consecutive failures.
   */
  public record Check(
      @Nullable String path,
      @Nullable String host,
      Set<Integer> statuses,
      Duration interval,
      Duration timeout,
      int rise,
      int fall) {}

  /** The options of each server's circuit breaker. */
  public record Ejection(double failureRate, int window, Duration duration)
      implements UnaryOperator<CircuitBreakerBuilder> {
    @Override
    public CircuitBreakerBuilder apply(CircuitBreakerBuilder builder) {
      return EjectionBackoff.configure(builder, duration)
          .failureRate(failureRate)
          .countWindow(window);
    }
  }

  /**
   * The results that count as failures of a server. An error is an invalid or incomplete response,
   * or none at all.
   */
  public record Failures(Set<Integer> statuses, boolean timeouts, boolean errors) {

    /**
     * Returns whether a status is 500 or higher, except for 501 and 505, with which a healthy
     * server rejects an unusual request.
     */
    public static boolean isServerError(int status) {
      return status >= 500 && status != 501 && status != 505;
    }

    /** Parses statuses. The class {@code 5xx} stands only for server errors. */
    private static Set<Integer> failureStatuses(String text) {
      return Values.statuses(text).stream()
          .filter(status -> !text.equals("5xx") || isServerError(status))
          .collect(Collectors.toUnmodifiableSet());
    }
  }

  public static HealthConfig parse(ConfigSection cluster) {
    ConfigSection check = cluster.section("check", "path");
    ConfigSection ejection = cluster.section("ejection", null);

    return new HealthConfig(
        check == null ? null : check(check),
        ejection == null ? null : ejection(ejection),
        failures(cluster));
  }

  private static Check check(ConfigSection section) {
    String path =
        section.parsed(
            "path",
            text -> {
              if (!text.matches("tcp|/[!-~&&[^#]]*")) {
                throw new IllegalArgumentException(
                    "the value is not tcp, or a path that begins with a slash and has no spaces");
              }
              return text;
            });
    if (path.equals("tcp") && (section.has("host") || section.has("status"))) {
      throw section.error("path", "a tcp check has no host and no status");
    }
    Set<Integer> statuses = union(section.list("status", Values::statuses));
    if (statuses.isEmpty()) {
      throw section.error("status", "at least one status is needed, or no server could be healthy");
    }
    return new Check(
        path.equals("tcp") ? null : path,
        section.optional("host", Values::authority),
        statuses,
        section.parsed("interval", Values::positiveDuration),
        section.parsed("timeout", Values::positiveDuration),
        section.number("rise", 1, 1_000),
        section.number("fall", 1, 1_000));
  }

  private static Set<Integer> union(List<Set<Integer>> sets) {
    return sets.stream().flatMap(Set::stream).collect(Collectors.toUnmodifiableSet());
  }

  private static Ejection ejection(ConfigSection section) {
    Ejection ejection =
        new Ejection(
            section.parsed("failureRate", Values::share),
            section.number("window", 1, 10_000),
            section.parsed("duration", Values::positiveDuration));
    section.validated(() -> ejection.apply(CircuitBreaker.builder()).build());
    return ejection;
  }

  private static Failures failures(ConfigSection cluster) {
    List<String> words = cluster.list("failureOn", word -> word);

    return new Failures(
        union(
            cluster.list(
                "failureOn",
                word ->
                    word.equals("timeout") || word.equals("error")
                        ? Set.<Integer>of()
                        : Failures.failureStatuses(word))),
        words.contains("timeout"),
        words.contains("error"));
  }
}
