package io.ashlar.loadbalancer.proxy.config;

import io.ashlar.loadbalancer.health.OutlierRules;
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
 * @param ejection the rules of passive checks
 * @param breaker null without circuit breakers
 * @param failures the results that always count against a server
 * @param hasFailoverRule whether the user has said how to recognize a failing server without
 *     comparing it with others
 */
public record HealthConfig(
    @Nullable Check check,
    OutlierRules ejection,
    @Nullable Breaker breaker,
    Failures failures,
    boolean hasFailoverRule) {
  /** An active check. Its path is null if it only connects. */
  public record Check(
      @Nullable String path,
      @Nullable String host,
      Set<Integer> statuses,
      Duration interval,
      Duration timeout,
      int rise,
      int fall) {}

  /** The options of each circuit breaker. */
  public record Breaker(double failureRate, int window, Duration openFor)
      implements UnaryOperator<CircuitBreakerBuilder> {
    @Override
    public CircuitBreakerBuilder apply(CircuitBreakerBuilder builder) {
      return builder
          .failureRate(failureRate)
          .countWindow(window)
          .minimumCalls(Math.min(5, window))
          .probes(3)
          .openWait(openFor, 1, openFor);
    }
  }

  /** Kinds of results. An error is an invalid or incomplete response, or none at all. */
  public record Failures(Set<Integer> statuses, boolean timeouts, boolean errors) {
    public static final Failures ALL = new Failures(failureStatuses("5xx"), true, true);

    /**
     * The default with a circuit breaker. Errors need a comparison, because any client can make a
     * healthy server reset a stream or close a connection, and could thus open all circuits.
     */
    static final Failures WITH_BREAKER = new Failures(ALL.statuses, true, false);

    /** Returns false for 501 and 505, with which a healthy server rejects an unusual request. */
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
    ConfigSection breaker = cluster.section("breaker", null);
    return new HealthConfig(
        check == null ? null : check(check),
        ejection == null ? OutlierRules.none() : ejection(ejection),
        breaker == null ? null : breaker(breaker),
        failures(cluster, breaker != null),
        check != null || breaker != null || cluster.has("failureOn"));
  }

  private static Check check(ConfigSection section) {
    String path =
        section.parsed(
            "path",
            text -> {
              if (!text.matches("tcp|/[!-~&&[^#]]*")) {
                throw new IllegalArgumentException(
                    text + " is not tcp, or a path that begins with a slash and has no spaces");
              }
              return text;
            });
    if (path.equals("tcp") && (section.has("host") || section.has("status"))) {
      throw section.error("path", "a tcp check has no host and no status");
    }
    Set<Integer> statuses = union(section.list("status", Values::statuses));
    if (statuses.isEmpty()) {
      throw section.error("status", "no server could be healthy");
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

  private static OutlierRules ejection(ConfigSection section) {
    int consecutive = section.number("consecutiveFailures", 0, 1_000_000);
    double rate = section.parsed("failureRate", Values::share);
    int minRequests = section.number("minRequests", 1, 1_000_000);
    Duration duration = section.parsed("duration", Values::positiveDuration);
    double maxShare = section.parsed("maxShare", Values::share);
    return section.validated(() ->
        OutlierRules.ofDefaults()
            .failures(consecutive, rate, minRequests)
            .ejections(duration, duration.multipliedBy(10), maxShare));
  }

  private static Breaker breaker(ConfigSection section) {
    Breaker breaker =
        new Breaker(
            section.parsed("failureRate", Values::share),
            section.number("window", 1, 10_000),
            section.parsed("openFor", Values::positiveDuration));
    CircuitBreaker unused =
        section.validated(() -> breaker.apply(CircuitBreaker.builder()).build());
    return breaker;
  }

  private static Failures failures(ConfigSection cluster, boolean hasBreaker) {
    List<String> words = cluster.list("failureOn", word -> word);
    if (words.equals(List.of("auto"))) {
      return hasBreaker ? Failures.WITH_BREAKER : new Failures(Set.of(), false, false);
    }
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
