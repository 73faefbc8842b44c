package io.ashlar.messaging.event;

import static java.util.Objects.requireNonNull;

import io.ashlar.messaging.MessagingException;
import io.ashlar.messaging.Serializer;
import io.ashlar.messaging.engine.Checks;
import io.ashlar.messaging.engine.Database;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import javax.sql.DataSource;

/**
 * Builds an {@link EventStore}. Not thread-safe.
 *
 * @param <E> the type of the events
 */
public final class EventStoreBuilder<E> {
  private final Database database;
  private final String name;
  private final Class<E> type;
  private final Map<Class<?>, String> names = new HashMap<>();
  private final Map<String, EventTypes.Reader<?, E>> readers = new HashMap<>();
  private Serializer serializer = Serializer.json();
  private InstantSource clock = InstantSource.system();

  EventStoreBuilder(DataSource dataSource, String name, Class<E> type) {
    this.database = new Database(dataSource);
    this.name = Checks.name("name", name);
    this.type = requireNonNull(type, "type");
  }

  /**
   * Registers a class of events. The given name is stored instead of the class name, so the class
   * can be renamed or moved.
   *
   * @param name such as {@code OrderPlaced}; must not change once events have it
   * @param eventType the exact class of the events
   * @return this builder
   * @throws IllegalArgumentException if the name or the class is already registered
   */
  public EventStoreBuilder<E> event(String name, Class<? extends E> eventType) {
    if (names.containsKey(eventType)) {
      throw new IllegalArgumentException(
          eventType.getName()
              + " already has the name "
              + names.get(eventType)
              + ": use convert for an old name");
    }
    convert(name, eventType, type::cast);
    names.put(eventType, name);
    return this;
  }

  /**
   * Registers an old form of an event, which is converted whenever it is read (upcasting). Stored
   * events never change.
   *
   * @param <O> the old form
   * @param name the name under which the old events are stored
   * @param oldType the class that their bytes match
   * @param conversion returns the current form
   * @return this builder
   * @throws IllegalArgumentException if the name is already registered
   */
  public <O> EventStoreBuilder<E> convert(
      String name, Class<O> oldType, Function<? super O, ? extends E> conversion) {
    EventTypes.Reader<O, E> reader =
        new EventTypes.Reader<>(
            requireNonNull(oldType, "type"), requireNonNull(conversion, "conversion"));
    if (readers.putIfAbsent(Checks.id("name", name), reader) != null) {
      throw new IllegalArgumentException("the event type " + name + " is already registered");
    }
    return this;
  }

  /**
   * Sets the serializer for events and snapshots.
   *
   * @param serializer {@link Serializer#json} by default
   * @return this builder
   */
  public EventStoreBuilder<E> serializer(Serializer serializer) {
    this.serializer = requireNonNull(serializer, "serializer");
    return this;
  }

  /**
   * Sets the clock for event timestamps. The order of events does not depend on it.
   *
   * @param clock the system clock by default
   * @return this builder
   */
  public EventStoreBuilder<E> clock(InstantSource clock) {
    this.clock = requireNonNull(clock, "clock");
    return this;
  }

  /**
   * Creates the store.
   *
   * @return the store
   * @throws IllegalStateException if the schema is not installed
   * @throws MessagingException if the database cannot be reached
   */
  public EventStore<E> build() {
    database.requireSchema("events");
    return new EventStore<>(
        database,
        name,
        new EventTypes<>(serializer, Map.copyOf(names), Map.copyOf(readers)),
        clock);
  }
}
