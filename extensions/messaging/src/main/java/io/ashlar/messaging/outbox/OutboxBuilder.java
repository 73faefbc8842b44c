package io.ashlar.messaging.outbox;

import static java.util.Objects.requireNonNull;

import io.ashlar.messaging.MessagingException;
import io.ashlar.messaging.Sender;
import io.ashlar.messaging.Serializer;
import io.ashlar.messaging.Tracing;
import io.ashlar.messaging.engine.Checks;
import io.ashlar.messaging.engine.Database;
import java.time.Duration;
import java.time.InstantSource;
import javax.sql.DataSource;

/** Builds an {@link Outbox}. Not thread-safe. */
public final class OutboxBuilder {
  private final Database database;
  private final Sender sender;
  private final String name;
  private Serializer serializer = Serializer.none();
  private Tracing tracing = Tracing.none();
  private InstantSource clock = InstantSource.system();
  private Duration pollInterval = Duration.ofMillis(100);
  private Duration linger = Duration.ofMillis(2);
  private Duration lease = Duration.ofSeconds(5);
  private Duration retention = Duration.ofDays(7);
  private boolean hasRelay = true;

  OutboxBuilder(DataSource dataSource, Sender sender, String name) {
    this.database = new Database(dataSource);
    this.sender = requireNonNull(sender, "sender");
    this.name = Checks.name("name", name);
  }

  /**
   * Sets the payload serializer.
   *
   * @param serializer by default {@link Serializer#none}, for strings and bytes only
   * @return this builder
   */
  public OutboxBuilder serializer(Serializer serializer) {
    this.serializer = requireNonNull(serializer, "serializer");
    return this;
  }

  /**
   * Creates a span for each message that is written, and puts its context into the headers.
   *
   * @param tracing such as a {@code MessagingTracing}; none by default
   * @return this builder
   */
  public OutboxBuilder tracing(Tracing tracing) {
    this.tracing = requireNonNull(tracing, "tracing");
    return this;
  }

  /**
   * Sets the clock for message timestamps. Leases and retention use the database's clock.
   *
   * @param clock the system clock by default
   * @return this builder
   */
  public OutboxBuilder clock(InstantSource clock) {
    this.clock = requireNonNull(clock, "clock");
    return this;
  }

  /**
   * Sets how often an idle relay looks for messages. After a {@code send} in its own instance it
   * looks again as soon as {@link #linger} allows. A message waits up to this interval if another
   * instance holds its topic's lease.
   *
   * @param interval at least 1 ms; 100 ms by default
   * @return this builder
   */
  public OutboxBuilder pollInterval(Duration interval) {
    this.pollInterval = Checks.time("pollInterval", interval);
    return this;
  }

  /**
   * Sets how long the relay waits before each poll for messages. A longer wait delays each message,
   * but a busy outbox then needs fewer queries and fewer transactions at the broker.
   *
   * @param duration at least 1 ms; 2 ms by default. Keep it well below the {@link #lease}, or the
   *     relays of several instances keep taking topics from each other
   * @return this builder
   */
  public OutboxBuilder linger(Duration duration) {
    this.linger = Checks.time("linger", duration);
    return this;
  }

  /**
   * Sets the lease duration. One relay at a time sends a topic. If it dies, is suspended or has
   * nothing to send, another relay can take over after this time. A lease that is too short causes
   * duplicates and delays, but no loss.
   *
   * @param lease at least 1 ms; 5 seconds by default
   * @return this builder
   */
  public OutboxBuilder lease(Duration lease) {
    this.lease = Checks.time("lease", lease);
    return this;
  }

  /**
   * Sets how long sent messages are kept for {@link Outbox#replay}. Unsent messages are kept
   * indefinitely.
   *
   * @param retention at least 1 ms; 7 days by default
   * @return this builder
   */
  public OutboxBuilder retention(Duration retention) {
    this.retention = Checks.time("retention", retention);
    return this;
  }

  /**
   * Makes an outbox that only writes, and leaves the sending to other instances.
   *
   * @return this builder
   */
  public OutboxBuilder withoutRelay() {
    this.hasRelay = false;
    return this;
  }

  /**
   * Creates the outbox and starts its relay. The broker need not be running.
   *
   * @return the outbox, which the caller closes
   * @throws IllegalStateException if the schema is not installed, or belongs to an outbox with
   *     another name
   * @throws MessagingException if the database cannot be reached
   */
  public Outbox build() {
    var settings =
        new OutboxSettings(
            name, serializer, tracing, clock, pollInterval, linger, lease, retention);
    Outbox outbox = new Outbox(database, sender, settings);
    if (hasRelay) {
      outbox.startRelay();
    }
    return outbox;
  }
}
