package io.ashlar.messaging.event;

import static java.util.Objects.requireNonNull;

import io.ashlar.messaging.InvalidMessageException;
import io.ashlar.messaging.Serializer;
import io.ashlar.messaging.engine.Checks;
import io.ashlar.messaging.engine.TypeRegistry;
import java.util.Map;
import java.util.function.Function;

/** The stored names of event classes, and the conversions of old events. Immutable. */
record EventTypes<E>(
    Serializer serializer, Map<Class<?>, String> names, Map<String, Reader<?, E>> readers) {

  /** Reads the events of one name. */
  record Reader<O, E>(Class<O> type, Function<? super O, ? extends E> conversion) {
    E read(Serializer serializer, byte[] payload) {
      return requireNonNull(
          conversion.apply(serializer.deserialize(payload, type)), "the conversion returned null");
    }
  }

  /** Rejects an event that could not be read, because it would break its stream permanently. */
  byte[] write(E event) {
    byte[] bytes = serializer.serialize(event);
    Object copy = serializer.deserialize(bytes, TypeRegistry.classOf(event));
    Checks.complete(serializer, bytes, copy);
    return bytes;
  }

  String nameOf(E event) {
    Class<?> type = TypeRegistry.classOf(event);
    String name = names.get(type);
    if (name == null) {
      throw new InvalidMessageException(
          type.getName() + " has no name: register it with the option event", null);
    }
    return name;
  }

  E read(String name, byte[] payload) {
    Reader<?, E> reader = readers.get(name);
    if (reader == null) {
      throw new InvalidMessageException(
          "the event type "
              + name
              + " is unknown: register it with the option event or convert, or"
              + " upgrade this instance",
          null);
    }
    return reader.read(serializer, payload);
  }
}
