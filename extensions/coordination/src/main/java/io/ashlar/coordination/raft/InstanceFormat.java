package io.ashlar.coordination.raft;

import io.ashlar.coordination.engine.Directory;
import io.ashlar.coordination.engine.TextFormat;
import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.raft.map.KeyValue;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An instance as the value of a key. See {@code docs/formats/coordination.md}. */
final class InstanceFormat {
  private static final Logger LOG = LoggerFactory.getLogger(InstanceFormat.class);
  private static final String METADATA = "metadata.";

  private InstanceFormat() {}

  static byte[] encode(Endpoint endpoint, boolean isHealthy, String owner) {
    Map<String, String> fields = new HashMap<>();
    fields.put("id", endpoint.id());
    fields.put("host", endpoint.address().getHostString());
    fields.put("port", Integer.toString(endpoint.address().getPort()));
    fields.put("weight", Integer.toString(endpoint.weight()));
    fields.put("zone", endpoint.zone());
    fields.put("priority", Integer.toString(endpoint.priority()));
    fields.put("healthy", Boolean.toString(isHealthy));
    fields.put("owner", owner);
    endpoint.metadata().forEach((name, value) -> fields.put(METADATA + name, value));
    return TextFormat.encode(fields);
  }

  /** Returns empty for a malformed entry, which must not hide the other instances. */
  static Optional<Directory.Instance> decode(KeyValue entry) {
    try {
      Map<String, String> fields = TextFormat.decode(entry.value());
      Map<String, String> metadata = new HashMap<>();
      fields.forEach((name, value) -> {
        if (name.startsWith(METADATA)) {
          metadata.put(name.substring(METADATA.length()), value);
        }
      });
      Endpoint endpoint =
          Endpoint.of(
                  TextFormat.field(fields, "id"),
                  TextFormat.field(fields, "host"),
                  Integer.parseInt(TextFormat.field(fields, "port")))
              .withWeight(Integer.parseInt(fields.getOrDefault("weight", "1")))
              .withZone(fields.getOrDefault("zone", ""))
              .withPriority(Integer.parseInt(fields.getOrDefault("priority", "0")))
              .withMetadata(metadata);
      return Optional.of(new Directory.Instance(endpoint, !"false".equals(fields.get("healthy"))));
    } catch (IllegalArgumentException e) {
      LOG.warn("the instance {} is ignored: {}", entry.key(), e.toString());
      return Optional.empty();
    }
  }
}
