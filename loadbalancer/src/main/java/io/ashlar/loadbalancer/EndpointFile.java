package io.ashlar.loadbalancer;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads endpoints from a text file with one endpoint a line:
 *
 * <pre>
 * # id  address         options
 * a     10.0.0.1:8080   weight=5 zone=eu-1
 * b     [2001:db8::2]:8080  priority=1 disk=ssd
 * </pre>
 *
 * <p>Options other than {@code weight}, {@code zone} and {@code priority} are metadata. Those three
 * ignore case, and take no quotation marks. The file is in UTF-8, and has at most 16 MiB. Every
 * rejection names the file, the line and the reason.
 */
final class EndpointFile implements Callable<List<Endpoint>> {
  /**
   * A host and a port. The JDK's URI class rejects underscores, which name servers accept and
   * Docker Compose creates.
   */
  private static final Pattern ADDRESS =
      Pattern.compile("(\\[[0-9A-Fa-f:.]+(?:%[\\w.-]+)?]|[\\p{L}\\p{N}._-]+):(\\d{1,5})");

  private static final String OWN_OPTION = "(?i:weight|zone|priority)";

  /** Commas may be part of metadata, but must not hide an option or end up in a zone. */
  private static final Pattern JOINED_OPTIONS =
      Pattern.compile(".*[,;]" + OWN_OPTION + "=.*|" + OWN_OPTION + "=.*[,;](.*=.*)?");

  /**
   * Quotation marks, a comment or an invisible character, none of which a name is meant to have.
   */
  private static final Pattern STRAY_CHARACTER = Pattern.compile("[\"'`#\\p{Pi}\\p{Pf}\\p{Cf}]");

  private static final int MAX_FILE_BYTES = 16 << 20;

  /** The first character of files written by some editors. */
  private static final String BYTE_ORDER_MARK = "\ufeff";

  private final Path file;

  EndpointFile(Path file) {
    this.file = file;
  }

  @Override
  public List<Endpoint> call() throws IOException {
    Map<String, Endpoint> endpoints = new LinkedHashMap<>();
    int number = 0;
    for (String line : lines()) {
      number++;
      String text =
          (line.startsWith(BYTE_ORDER_MARK) ? line.substring(1) : line)
              .replaceAll("\\h", " ")
              .strip();
      if (!text.isEmpty() && !text.startsWith("#")) {
        try {
          Endpoint endpoint = endpoint(text);
          if (endpoints.put(endpoint.id(), endpoint) != null) {
            throw new IllegalArgumentException("an earlier line has the id " + endpoint.id());
          }
        } catch (IllegalArgumentException e) {
          throw new LoadBalancerException(file + ", line " + number + ": " + e.getMessage(), e);
        }
      }
    }
    return List.copyOf(endpoints.values());
  }

  private List<String> lines() throws IOException {
    if (Files.size(file) > MAX_FILE_BYTES) {
      throw new LoadBalancerException(file + " is larger than 16 MiB", null);
    }
    try {
      return Files.readAllLines(file);
    } catch (CharacterCodingException e) {
      throw new LoadBalancerException(file + " is not in UTF-8; save it in this encoding", e);
    }
  }

  private static Endpoint endpoint(String line) {
    String[] words = line.split("\\s+", -1);
    if (words.length < 2) {
      throw new IllegalArgumentException("an endpoint needs an id and an address");
    }
    Map<String, String> options = new HashMap<>();
    for (int i = 2; i < words.length; i++) {
      int equals = words[i].indexOf('=');
      if (equals < 1) {
        throw new IllegalArgumentException("option " + words[i] + " is not name=value");
      }
      if (JOINED_OPTIONS.matcher(words[i]).matches()) {
        throw new IllegalArgumentException("separate the options in " + words[i] + " by spaces");
      }
      String name = words[i].substring(0, equals);
      name = name.matches(OWN_OPTION) ? name.toLowerCase(Locale.ROOT) : name;
      requireAsMeant(name, words[i]);
      if (options.put(name, words[i].substring(equals + 1)) != null) {
        throw new IllegalArgumentException("option " + name + " appears twice");
      }
    }
    int weight = number(options, "weight", 1);
    int priority = number(options, "priority", 0);
    String zone = options.remove("zone");
    return new Endpoint(
        words[0], address(words[1]), weight, zone == null ? "" : zone, priority, options);
  }

  /** Rejects an option that would silently become another zone, or metadata. */
  private static void requireAsMeant(String name, String option) {
    boolean isOwn = name.matches(OWN_OPTION);
    if (STRAY_CHARACTER.matcher(isOwn ? option : name).find()) {
      throw new IllegalArgumentException(
          "write " + option + " without quotation marks, comments or invisible characters");
    }
    for (String own : List.of("weight", "zone", "priority")) {
      if (!isOwn && Arrays.equals(sortedLetters(name), sortedLetters(own))) {
        throw new IllegalArgumentException(
            "option " + name + " would be metadata; did you mean " + own + "?");
      }
    }
  }

  private static int[] sortedLetters(String word) {
    return word.toLowerCase(Locale.ROOT).chars().sorted().toArray();
  }

  private static int number(Map<String, String> options, String name, int otherwise) {
    String value = options.remove(name);
    try {
      return value == null ? otherwise : Integer.parseInt(value);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(name + "=" + value + " is not a whole number", e);
    }
  }

  private static InetSocketAddress address(String text) {
    Matcher parts = ADDRESS.matcher(text);
    if (!parts.matches()) {
      throw new IllegalArgumentException("address " + text + " is not host:port");
    }
    int port = Integer.parseInt(parts.group(2));
    if (port < 1 || port > 65_535) {
      throw new IllegalArgumentException("port " + port + " of " + text + ", must be 1 to 65535");
    }
    return InetSocketAddress.createUnresolved(parts.group(1), port);
  }
}
