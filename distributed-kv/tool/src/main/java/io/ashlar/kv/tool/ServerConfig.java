package io.ashlar.kv.tool;

import io.ashlar.kv.KvNode;
import io.ashlar.kv.KvNodeBuilder;
import io.ashlar.network.Addresses;
import io.ashlar.network.Cluster;
import io.ashlar.network.Tls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The configuration file for {@code server --config}: Java properties, in which {@code ${NAME}} is
 * an environment variable.
 */
final class ServerConfig {
  private static final Pattern VARIABLE = Pattern.compile("\\$\\{([^}]*)}");
  private static final Pattern SIZE = Pattern.compile("(\\d{1,9})\\h*([KMG]iB)?");
  private static final SortedSet<String> KEYS =
      new TreeSet<>(
          List.of(
              "self",
              "members",
              "cluster",
              "directory",
              "bootstrap",
              "listen",
              "http",
              "partitions",
              "memory",
              "store-memory",
              "repair-rate",
              "tls-certificate",
              "tls-key",
              "tls-authority",
              "administrators"));

  private final Path file;
  private final Map<String, String> values;

  ServerConfig(Path file, Map<String, String> environment) throws IOException {
    this.file = file;
    values = PropertiesFile.read(file, (key, text) -> expand(key, text, environment));
    for (String key : values.keySet()) {
      if (!KEYS.contains(key)) {
        throw invalid("the key " + key + " is unknown. Supported keys: " + KEYS);
      }
    }
  }

  private String expand(String key, String text, Map<String, String> environment) {
    return VARIABLE
        .matcher(text)
        .replaceAll(name -> {
          String value = environment.get(name.group(1));
          if (value == null) {
            throw invalid(
                "the environment variable "
                    + name.group(1)
                    + " is not set, but the key "
                    + key
                    + " refers to it");
          }
          return Matcher.quoteReplacement(value);
        });
  }

  private IllegalArgumentException invalid(String problem) {
    return new IllegalArgumentException(file + ": " + problem);
  }

  private Optional<String> optional(String key) {
    return Optional.ofNullable(values.get(key));
  }

  private String required(String key) {
    return optional(key)
        .filter(value -> !value.isEmpty())
        .orElseThrow(() -> invalid(key + " is required"));
  }

  private boolean flag(String key) {
    String value = optional(key).orElse("false");
    if (!value.matches("(?i)true|false")) {
      throw invalid(key + "=" + value + ", must be true or false");
    }
    return Boolean.parseBoolean(value);
  }

  private Optional<Long> number(String key) {
    return optional(key)
        .map(value -> {
          Matcher size = SIZE.matcher(value);
          if (!size.matches()) {
            throw invalid(
                key
                    + "="
                    + value
                    + ", must be a whole number of at most 9 digits, optionally followed by KiB, MiB or GiB");
          }
          // Each unit is 2^10 times the previous one.
          return Long.parseLong(size.group(1))
              << (size.group(2) == null ? 0 : 10 * (1 + "KMG".indexOf(size.group(2).charAt(0))));
        });
  }

  /**
   * Returns the address of {@code /metrics}, {@code /health} and {@code /ready}, if there is one.
   */
  Optional<InetSocketAddress> http() {
    return optional("http")
        .map(Addresses::parse)
        .map(address -> new InetSocketAddress(address.getHostString(), address.getPort()));
  }

  /**
   * Returns the cluster configuration. Running in memory requires an explicit {@code
   * directory=none}, so that a forgotten key cannot cause data loss.
   */
  private Cluster cluster() {
    Cluster cluster =
        Cluster.of(required("self"), required("members"))
            .withName(optional("cluster").orElse("default"));
    cluster = required("directory").equals("none") ? cluster : cluster.withDirectory(directory());
    cluster = flag("bootstrap") ? cluster.withBootstrap() : cluster;
    cluster = optional("listen").map(cluster::withListenAddress).orElse(cluster);
    if (values.keySet().stream().anyMatch(key -> key.startsWith("tls-"))) {
      Tls identity =
          Tls.ofIdentity(Path.of(required("tls-certificate")), Path.of(required("tls-key")));
      return cluster.withTls(identity.withTrust(Path.of(required("tls-authority"))));
    }
    return cluster;
  }

  private Path directory() {
    String value = required("directory");
    if (value.matches("(?i)none|null|[\"'~].*")) {
      throw invalid(
          "directory="
              + value
              + " would be a folder of that name. Write none or a plain path, or ./"
              + value
              + " if the node has its data there");
    }
    return Path.of(value);
  }

  KvNodeBuilder builder() {
    KvNodeBuilder builder = KvNode.builder(cluster()).serveClients();
    number("partitions")
        .ifPresent(count -> builder.partitions((int) Math.min(count, Integer.MAX_VALUE)));
    number("memory").ifPresent(builder::memoryBytes);
    number("store-memory").ifPresent(builder::storeMemoryBytes);
    number("repair-rate").ifPresent(builder::repairBytesPerSecond);
    optional("administrators")
        .ifPresent(names -> builder.administrators(names.split("\\s*,\\s*", -1)));
    return builder;
  }
}
