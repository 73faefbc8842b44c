package io.ashlar.benchmarks.messaging;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * The simplest outbox on plain JDBC and Kafka clients. It delivers at least once, to one relay and
 * one consumer: it has no lease, deduplication, retries, dead letters or headers.
 */
final class PlainPipeline implements Pipeline {
  private static final String TAKE =
      "DELETE FROM outbox WHERE seq IN (SELECT seq FROM outbox ORDER BY seq LIMIT 1000) RETURNING key, payload";

  private final DataSource database;
  private final String broker;
  private final KafkaProducer<String, String> producer;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Future<?>> loops = new ArrayList<>();
  private final Semaphore commits = new Semaphore(0);
  private final AtomicLong relayed = new AtomicLong();
  private volatile boolean isClosed;

  PlainPipeline(DataSource database, String broker) throws Exception {
    this.database = database;
    this.broker = broker;
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement();
        Admin admin = Admin.create(Map.<String, Object>of("bootstrap.servers", broker))) {
      statement.execute("CREATE TABLE outbox (seq bigserial PRIMARY KEY, key text, payload text)");
      admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 1))).all().get();
    }
    // Ashlar gives its producer the same batching.
    Map<String, Object> settings =
        Map.of("bootstrap.servers", broker, "linger.ms", 0, "batch.size", 64 << 10);
    producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    loops.add(threads.submit(this::relay));
  }

  private boolean relay() throws SQLException, InterruptedException, ExecutionException {
    try (Connection connection = database.getConnection();
        PreparedStatement take = connection.prepareStatement(TAKE)) {
      connection.setAutoCommit(false);
      while (!isClosed) {
        List<Future<?>> sends = new ArrayList<>();
        try (ResultSet rows = take.executeQuery()) {
          while (rows.next()) {
            sends.add(
                producer.send(new ProducerRecord<>(TOPIC, rows.getString(1), rows.getString(2))));
          }
        }
        producer.flush();
        for (Future<?> send : sends) {
          send.get(); // A flush does not report failures.
        }
        connection.commit();
        relayed.addAndGet(sends.size());
        if (sends.isEmpty() && commits.tryAcquire(100, TimeUnit.MILLISECONDS)) {
          commits.drainPermits();
        }
      }
    }
    return true;
  }

  @Override
  public void consume(Consumer<String> handler) {
    loops.add(threads.submit(() -> poll(handler)));
  }

  private boolean poll(Consumer<String> handler) throws SQLException {
    Map<String, Object> settings =
        Map.of("bootstrap.servers", broker, "group.id", "billing", "auto.offset.reset", "earliest");
    try (var consumer =
            new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        Connection connection = database.getConnection()) {
      connection.setAutoCommit(false);
      consumer.subscribe(List.of(TOPIC));
      while (!isClosed) {
        consumer.poll(Duration.ofMillis(100)).forEach(record -> handler.accept(record.value()));
        connection.commit();
      }
    }
    return true;
  }

  @Override
  public void send(Connection transaction, String key, String payload) throws SQLException {
    try (PreparedStatement insert =
        transaction.prepareStatement("INSERT INTO outbox (key, payload) VALUES (?, ?)")) {
      insert.setString(1, key);
      insert.setString(2, payload);
      insert.executeUpdate();
    }
  }

  @Override
  public void commit(Connection transaction) throws SQLException {
    transaction.commit();
    commits.release();
  }

  @Override
  public long relayed() {
    return relayed.get();
  }

  @Override
  public void close() {
    isClosed = true;
    threads.close();
    producer.close();
    for (Future<?> loop : loops) {
      if (loop.state() == Future.State.FAILED) {
        throw new IllegalStateException("a loop has failed", loop.exceptionNow());
      }
    }
  }
}
