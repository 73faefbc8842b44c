package io.ashlar.messaging.kafka;

import static java.util.Objects.requireNonNull;

import java.util.HashMap;
import java.util.Map;

/** Builds a {@link KafkaBus}. Not thread-safe. */
public final class KafkaBusBuilder {
  private final String bootstrapServers;
  private final Map<String, Object> properties = new HashMap<>();

  KafkaBusBuilder(String bootstrapServers) {
    this.bootstrapServers = ClientSettings.checkServers(bootstrapServers);
  }

  /**
   * Sets a Kafka client property. It applies to whichever of the producer, the consumer and the
   * admin client support it.
   *
   * @param name such as {@code security.protocol} or {@code session.timeout.ms}
   * @param value as Kafka takes it
   * @return this builder
   * @throws IllegalArgumentException if no client has the property, or the guarantees depend on it
   */
  public KafkaBusBuilder property(String name, Object value) {
    if (!ClientSettings.isKnown(name)) {
      throw new IllegalArgumentException(
          "no client of Kafka has the property "
              + name
              + ": check its spelling, or call pluginProperty");
    }
    return pluginProperty(name, value);
  }

  /**
   * Sets a property that Kafka does not know, for an interceptor or a login module.
   *
   * @param name the plug-in's name for it
   * @param value as the plug-in takes it
   * @return this builder
   * @throws IllegalArgumentException if the guarantees depend on the property
   */
  public KafkaBusBuilder pluginProperty(String name, Object value) {
    ClientSettings.checkChangeable(name);
    properties.put(name, requireNonNull(value, "value"));
    return this;
  }

  /**
   * Creates the bus without connecting.
   *
   * @return the bus, which the caller closes
   * @throws IllegalArgumentException if the value of a property is invalid
   */
  public KafkaBus build() {
    return new KafkaBus(bootstrapServers, ClientSettings.of(bootstrapServers, properties));
  }
}
