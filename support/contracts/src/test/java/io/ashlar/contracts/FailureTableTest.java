package io.ashlar.contracts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.ashlar.cache.Cache;
import io.ashlar.cache.CacheLoadException;
import io.ashlar.cache.LoadInterruptedException;
import io.ashlar.cache.RecursiveLoadException;
import io.ashlar.cache.redis.RemoteStoreException;
import io.ashlar.capacity.planner.InputFileException;
import io.ashlar.capacity.planner.expression.ExpressionException;
import io.ashlar.conventions.MarkdownSnippets;
import io.ashlar.coordination.BackendUnavailableException;
import io.ashlar.coordination.IdUnavailableException;
import io.ashlar.coordination.InvalidConfigException;
import io.ashlar.coordination.UnknownUpdateOutcomeException;
import io.ashlar.kv.ClockSkewException;
import io.ashlar.kv.KvException;
import io.ashlar.kv.NotEnoughReplicasException;
import io.ashlar.kv.OverloadedException;
import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.loadbalancer.LoadBalancerException;
import io.ashlar.loadbalancer.NoEndpointException;
import io.ashlar.loadbalancer.proxy.ProxyConfigException;
import io.ashlar.messaging.InvalidMessageException;
import io.ashlar.messaging.MessagingException;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.raft.NoLeaderException;
import io.ashlar.raft.SessionExpiredException;
import io.ashlar.raft.StaleTokenException;
import io.ashlar.raft.UnknownOutcomeException;
import io.ashlar.raft.map.LeaseExpiredException;
import io.ashlar.raft.map.WatchLaggedException;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.CallRejectedException;
import io.ashlar.resilience.DeadlineExceededException;
import io.ashlar.resilience.FailureKind;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.breaker.CircuitOpenException;
import io.ashlar.resilience.bulkhead.BulkheadFullException;
import io.ashlar.resilience.call.ExpiredLimits;
import io.ashlar.resilience.limiter.RateLimitedException;
import io.ashlar.resilience.retry.Backoff;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.resilience.timeout.TimeLimitExceededException;
import io.ashlar.rpc.RpcClient;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.RpcServer;
import io.ashlar.rpc.StatusCode;
import io.ashlar.rpc.call.Attempt;
import io.ashlar.rpc.call.Failure;
import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.storage.btree.ConflictException;
import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.lsm.WriteStallException;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.nio.file.Files;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;

/** Runs the table of {@code docs/failures.md}. It is here because this module sees all others. */
class FailureTableTest {
  private static final List<Class<? extends RuntimeException>> TYPES =
      List.of(
          BackendUnavailableException.class,
          BulkheadFullException.class,
          CacheLoadException.class,
          CallAbandonedException.class,
          CallRejectedException.class,
          CircuitOpenException.class,
          ClockSkewException.class,
          CodecException.class,
          ConflictException.class,
          CorruptionException.class,
          DeadlineExceededException.class,
          ExpressionException.class,
          IdUnavailableException.class,
          InputFileException.class,
          InvalidConfigException.class,
          InvalidMessageException.class,
          MessagingException.class,
          KvException.class,
          LoadBalancerException.class,
          LoadInterruptedException.class,
          NoEndpointException.class,
          LeaseExpiredException.class,
          NoLeaderException.class,
          NotEnoughReplicasException.class,
          OverloadedException.class,
          ProxyConfigException.class,
          RateLimitedException.class,
          RecursiveLoadException.class,
          RemoteStoreException.class,
          SessionExpiredException.class,
          StaleTokenException.class,
          StorageException.class,
          TimeLimitExceededException.class,
          UnknownOutcomeException.class,
          UnknownUpdateOutcomeException.class,
          WatchLaggedException.class,
          WriteStallException.class);

  public interface Service {
    void fail();
  }

  private static volatile Runnable handler;
  private static final RpcServer SERVER =
      RpcServer.builder().service(Service.class, () -> handler.run()).build();
  private static final RpcClient CLIENT =
      RpcClient.builder().address("localhost", SERVER.port()).build();

  private static final Logger RPC_LOG = (Logger) LoggerFactory.getLogger("io.ashlar.rpc");

  /** The server logs each exception that it hides from its client. */
  @BeforeAll
  static void silenceTheServer() {
    RPC_LOG.setLevel(Level.OFF);
  }

  @AfterAll
  static void close() {
    RPC_LOG.setLevel(null);
    CLIENT.close();
    SERVER.close();
  }

  static Stream<Arguments> rows() throws IOException {
    return Files.readAllLines(MarkdownSnippets.moduleDirectory().resolve("../../docs/failures.md"))
        .stream()
        .filter(line -> line.startsWith("| `"))
        .map(line -> line.replace("`", "").split("\\s*\\|\\s*"))
        .map(row ->
            Arguments.of(
                row[1], row[2].equals("yes"), row[3].equals("yes"), row[4].equals("yes"), row[5]));
  }

  @Test
  void hasARowForEachType() throws IOException {
    assertThat(rows().map(row -> row.get()[0].toString().split(":")[0]))
        .containsAll(TYPES.stream().map(Class::getSimpleName).toList());
  }

  @Test
  void javaInTheDocumentIsTested() {
    MarkdownSnippets.assertTested("../../docs/failures.md", "../../resilience/src/test/java");
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("rows")
  void allModulesAgree(
      String row, boolean maybeExecuted, boolean retried, boolean counts, StatusCode status)
      throws Exception {
    RuntimeException failure = create(row);
    Runnable directly =
        () -> {
          throw failure;
        };
    Runnable asACause =
        () -> {
          throw new CompletionException(new IllegalStateException(failure));
        };
    Cache<Integer, Object> cache =
        Cache.builder()
            .maximumSize(1)
            .build(key -> {
              throw failure;
            });

    for (Runnable call : List.of(directly, asACause, () -> cache.get(1))) {
      assertThat(FailureKind.of(catchThrowable(call::run)).maybeExecuted())
          .as("may have happened")
          .isEqualTo(maybeExecuted);
      assertThat(isRetried(call)).as("retried").isEqualTo(retried);
      assertThat(countsInABreaker(call)).as("counts in a breaker").isEqualTo(counts);
      assertThat(countsInABalancer(call)).as("counts in a balancer").isEqualTo(counts);
      assertThat(statusFromAHandler(call)).isEqualTo(status);
    }
  }

  private static boolean isRetried(Runnable call) {
    Retry retry = Retry.builder().backoff(Backoff.none()).build();
    assertThatThrownBy(() -> retry.run(call::run));
    return retry.stats().retries() > 0;
  }

  private static boolean countsInABreaker(Runnable call) {
    CircuitBreaker breaker = CircuitBreaker.ofDefaults("table");
    assertThatThrownBy(() -> breaker.run(call::run));
    return breaker.stats().failed() > 0;
  }

  private static boolean countsInABalancer(Runnable call) {
    try (LoadBalancer balancer =
        LoadBalancer.builder()
            .source(EndpointSource.fixed(Endpoint.of("a", "localhost", 1)))
            .build()) {
      assertThatThrownBy(() ->
          balancer.call(endpoint -> {
            call.run();
            return 0;
          }));
      return balancer.snapshot().member(0).totals().failed() > 0;
    }
  }

  private static StatusCode statusFromAHandler(Runnable call) {
    handler = call;
    return ((RpcException) catchThrowable(CLIENT.service(Service.class)::fail)).code();
  }

  private static RuntimeException create(String row) throws ReflectiveOperationException {
    if (row.startsWith("SQL")) {
      // As JdbcTemplate and Hibernate do, because SQLException is checked.
      return new IllegalStateException(createSql(row));
    }
    if (row.startsWith("RpcException")) {
      Failure failure =
          row.contains("timed out") ? Failure.NO_RESPONSE : Failure.lost(false, "refused", null);
      if (row.contains("rate limit")) {
        failure = Failure.rateLimited("Bank.pay", 1);
      }
      return row.contains("NOT_FOUND")
          ? new RpcException(StatusCode.NOT_FOUND, "no item")
          : new RpcException(
              failure,
              new Attempt("Bank.pay", row.contains("Idempotent"), false, null, 1, 0, -1),
              false);
    }
    if (row.endsWith("of a pipeline's deadline")) {
      return TimeLimitExceededException.ofPipeline(
          Duration.ofSeconds(1), new CancellationException());
    }
    if (row.endsWith("the caller's deadline has passed")) {
      return ExpiredLimits.cutShort(null);
    }
    if (row.equals("UnknownOutcomeException: of distributed-kv")) {
      return new io.ashlar.kv.UnknownOutcomeException(1, 2, "no quorum");
    }
    Class<? extends RuntimeException> type =
        TYPES.stream()
            .filter(each -> row.split(":")[0].equals(each.getSimpleName()))
            .findFirst()
            .orElseThrow();
    Constructor<?> constructor =
        Stream.of(type.getDeclaredConstructors())
            .min(Comparator.comparingInt(Constructor::getParameterCount))
            .orElseThrow();
    constructor.setAccessible(true);
    return type.cast(
        constructor.newInstance(
            Stream.of(constructor.getParameterTypes())
                .map(each -> argument(each, type))
                .toArray()));
  }

  private static SQLException createSql(String row) {
    String state = row.split(": ")[1].substring(0, 5);
    SQLException failure =
        switch (state) {
          case "0A000" -> Errors.rejected("reason", "remedy");
          case "08001" -> Errors.unavailable("text", new SQLException("refused", "08001"));
          case "40001" -> Errors.conflict("text");
          default ->
              row.contains("unknown")
                  ? Errors.ofCommit("s0", new SQLException("lost", "08006"))
                  : Errors.invalid("text", state);
        };
    assertThat(row).startsWith(failure.getClass().getSimpleName() + ": " + failure.getSQLState());
    return failure;
  }

  /** Many constructors are not public, and their arguments do not matter here. */
  private static Object argument(Class<?> type, Class<?> exception) {
    if (type == InterruptedException.class) {
      return exception == LoadInterruptedException.class ? new InterruptedException() : null;
    }
    if (type.isEnum()) {
      return type.getEnumConstants()[0];
    }
    if (type.isPrimitive()) {
      return type == boolean.class ? (Object) true : (Object) 1;
    }
    return Stream.of("text", Duration.ofSeconds(1), List.of(), new IOException())
        .filter(type::isInstance)
        .findFirst()
        .orElse(null);
  }
}
