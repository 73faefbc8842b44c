package io.ashlar.benchmarks.messaging;

import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.testkit.kafka.KafkaServer;
import io.ashlar.testkit.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Messages of 200 bytes go from PostgreSQL, which fsyncs each commit, to one partition of a single
 * Kafka broker. Both servers are separate processes.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
@Warmup(iterations = 10, time = 2)
@Measurement(iterations = 8, time = 1)
@Fork(
    value = 3,
    jvmArgs = {"-Xms1g", "-Xmx1g"})
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class OutboxBenchmark {
  static final int BACKLOG = 5_000;
  static final String PAYLOAD = "x".repeat(200);
  private static final long MAX_WAIT_NANOS = TimeUnit.MINUTES.toNanos(2);

  @Param({"ashlar", "plain"})
  public String library;

  private final HikariDataSource pool = new HikariDataSource();
  private PostgresServer postgres;
  private KafkaServer kafka;
  private Pipeline pipeline;
  private Connection transaction;
  private long sent;

  @Setup
  public void start() throws Exception {
    postgres = PostgresServer.start();
    kafka = KafkaServer.start(List.of("-Xms1g", "-Xmx1g"));
    pool.setJdbcUrl(postgres.jdbcUrl());
    pipeline = Pipeline.of(library, pool, kafka.bootstrapServers());
    transaction = pool.getConnection();
    transaction.setAutoCommit(false);
  }

  @TearDown
  public void stop() throws SQLException {
    transaction.close();
    pipeline.close();
    pool.close();
    kafka.close();
    postgres.close();
  }

  private void send() throws SQLException {
    pipeline.send(transaction, "order-" + sent++ % 1_000, PAYLOAD);
  }

  /** Writes a backlog before each call, which the relay cannot see until it is committed. */
  @State(Scope.Benchmark)
  public static class Backlog {
    @Setup(Level.Invocation)
    public void write(OutboxBenchmark benchmark) throws SQLException {
      for (int i = 2; i < BACKLOG; i++) {
        benchmark.send();
      }
    }
  }

  /** A running consumer, and the payloads that its handler has received. */
  @State(Scope.Benchmark)
  public static class Handler {
    final BlockingQueue<String> received = new LinkedBlockingQueue<>();

    @Setup
    public void start(OutboxBenchmark benchmark) {
      benchmark.pipeline.consume(received::add);
    }
  }

  /**
   * Commits a backlog, and waits until the broker has all of it. The last message has a transaction
   * of its own, so that the time includes the removal of the others from the outbox.
   */
  @Benchmark
  @OperationsPerInvocation(BACKLOG)
  public long relay(Backlog backlog) throws SQLException, TimeoutException {
    sendAndAwaitRelay();
    sendAndAwaitRelay();
    return pipeline.relayed();
  }

  private void sendAndAwaitRelay() throws SQLException, TimeoutException {
    send();
    pipeline.commit(transaction);
    long start = System.nanoTime();
    while (pipeline.relayed() < sent) {
      if (System.nanoTime() - start > MAX_WAIT_NANOS) {
        throw new TimeoutException("the relay has sent " + pipeline.relayed() + " of " + sent);
      }
      LockSupport.parkNanos(200_000);
    }
  }

  /** Commits one message, and waits until its handler is called. */
  @Benchmark
  @BenchmarkMode(Mode.SampleTime)
  @OutputTimeUnit(TimeUnit.MILLISECONDS)
  public String commitToHandler(Handler handler)
      throws SQLException, InterruptedException, TimeoutException {
    send();
    pipeline.commit(transaction);
    String payload = handler.received.poll(MAX_WAIT_NANOS, TimeUnit.NANOSECONDS);
    if (payload == null) {
      throw new TimeoutException("the handler was not called");
    }
    return payload;
  }
}
