package io.ashlar.loadbalancer.proxy;

import io.ashlar.loadbalancer.proxy.config.Settings;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * The validated configuration of a {@link ReverseProxy}. Immutable.
 *
 * <pre>{@code
 * listen: 127.0.0.1:8080
 * clusters:
 *   shop:
 *     endpoints: [127.0.0.1:9001, 127.0.0.1:9002]
 *     check: /health
 * routes:
 *   - path: /
 *     cluster: shop
 * }</pre>
 *
 * <p>Unknown options, unusable certificates and routes that can never match are errors. The names
 * of servers are resolved later, by the proxy. Values may contain variables from the environment.
 */
public final class ProxyConfig {
  private static final int MAX_FILE_BYTES = 4 << 20;

  final Settings settings;

  private ProxyConfig(Settings settings) {
    this.settings = settings;
  }

  /**
   * Reads a configuration file.
   *
   * @param file a YAML file in UTF-8, of at most 4 MiB
   * @return the configuration
   * @throws ProxyConfigException if the file cannot be read or has an error
   */
  public static ProxyConfig load(Path file) {
    return parse(file.toString(), read(file));
  }

  static String read(Path file) {
    try {
      if (Files.size(file) > MAX_FILE_BYTES) {
        throw new IOException("the file is larger than 4 MiB");
      }
      return Files.readString(file);
    } catch (CharacterCodingException e) {
      throw new ProxyConfigException(file + " is not in UTF-8; save it in this encoding", e);
    } catch (IOException e) {
      throw new ProxyConfigException(file + " cannot be read: " + e, e);
    }
  }

  /**
   * Parses a configuration, with the environment variables of this process.
   *
   * @param name a name for messages
   * @param yaml the configuration
   * @return the configuration
   * @throws ProxyConfigException if it has an error
   */
  public static ProxyConfig parse(String name, String yaml) {
    return parse(name, yaml, System.getenv());
  }

  /**
   * Parses a configuration with the given variables.
   *
   * @param name a name for messages
   * @param yaml the configuration
   * @param variables used instead of the environment
   * @return the configuration
   * @throws ProxyConfigException if it has an error
   */
  public static ProxyConfig parse(String name, String yaml, Map<String, String> variables) {
    try {
      return new ProxyConfig(Settings.parse(yaml, variables));
    } catch (IllegalArgumentException e) {
      throw new ProxyConfigException(name + ": " + e.getMessage(), e);
    }
  }

  @Override
  public String toString() {
    return "ProxyConfig[" + settings + "]";
  }
}
