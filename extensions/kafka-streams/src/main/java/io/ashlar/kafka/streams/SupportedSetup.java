package io.ashlar.kafka.streams;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.streams.StreamsConfig;

/**
 * Rejects the versions and settings of Kafka Streams with which the stores would give wrong
 * results. This class uses only types that every version has.
 */
final class SupportedSetup {
  private static final String VERSION = "4.4";
  private static final String VERSION_FILE = "/kafka/kafka-streams-version.properties";
  private static final String TRANSACTIONAL_STORES = "enable.transactional.statestores";

  private SupportedSetup() {}

  /** Returns the version of Kafka Streams, which may differ from that of the clients. */
  static String runningVersion() {
    Properties build = new Properties();
    try (InputStream in = StreamsConfig.class.getResourceAsStream(VERSION_FILE)) {
      if (in != null) {
        build.load(in);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the version of Kafka Streams", e);
    }
    return build.getProperty("version", "a repackaged jar without " + VERSION_FILE);
  }

  static void requireVersion(String version) {
    if (!version.startsWith(VERSION + ".")) {
      throw new ConfigException(
          "Ashlar's stores support only Kafka Streams %s, but this application has %s"
              .formatted(VERSION, version));
    }
  }

  /**
   * Rejects transactional state stores, with which Kafka expects a store to keep uncommitted writes
   * off the disk.
   */
  static void requireSettings(Map<String, ?> configuration) {
    if (Boolean.parseBoolean(String.valueOf(configuration.get(TRANSACTIONAL_STORES)).trim())) {
      throw new ConfigException(
          TRANSACTIONAL_STORES,
          true,
          "Ashlar's stores are not transactional; remove this setting, which exactly-once processing does not need");
    }
  }
}
