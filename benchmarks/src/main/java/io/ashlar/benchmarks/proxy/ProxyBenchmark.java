package io.ashlar.benchmarks.proxy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Sends requests through a proxy, with 64 in flight. wrk, the proxy and the server behind it share
 * the machine. A load generator in Java would use too much of its CPU, so this program runs wrk
 * instead of using JMH. It accepts the following JMH options:
 *
 * <ul>
 *   <li>{@code -p library=ashlar} or {@code nginx}
 *   <li>{@code -p load=small}, {@code page} or {@code tls}
 *   <li>{@code -w} and {@code -r}: the seconds of each step of the warm-up, and of the measurement
 *   <li>{@code -rff}: the CSV file for the results
 * </ul>
 *
 * <p>It reports the rate, the 99th percentile of the latency and, on Linux, the resident memory.
 */
public final class ProxyBenchmark {
  private static final int CONNECTIONS = 64;

  /**
   * The number of connections in each step of the JVM's warm-up. The steps with one connection
   * leave a core free for the JIT compiler, which then finishes much sooner.
   */
  private static final List<Integer> JVM_WARM_UP =
      List.of(CONNECTIONS, 1, 1, CONNECTIONS, 1, CONNECTIONS);

  private static final List<String> BROWSER_HEADERS =
      List.of(
          "User-Agent: Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 Chrome/140.0 Safari/537.36",
          "Accept: text/html,application/xhtml+xml,application/xml;q=0.9,image/webp,*/*;q=0.8",
          "Accept-Language: en-US,en;q=0.9",
          "Accept-Encoding: gzip, deflate, br, zstd",
          "Referer: https://shop.example/products",
          "Cookie: session=" + "0123456789abcdef".repeat(16));

  private ProxyBenchmark() {}

  public static void main(String[] arguments) throws InterruptedException {
    Map<String, String> options = new HashMap<>();
    for (int i = 0; i + 1 < arguments.length; i += 2) {
      String option =
          arguments[i].equals("-p") ? arguments[i + 1] : arguments[i] + "=" + arguments[i + 1];
      String[] nameAndValue = option.split("=", 2);
      options.put(nameAndValue[0], nameAndValue[1]);
    }
    try {
      Files.writeString(Path.of(options.getOrDefault("-rff", "jmh-result.csv")), measure(options));
    } catch (IOException e) {
      System.err.println(e.getMessage());
      System.exit(1);
    }
  }

  /** Returns the results in JMH's CSV format. */
  private static String measure(Map<String, String> options)
      throws IOException, InterruptedException {
    String library = options.getOrDefault("library", "ashlar");
    try (Site site = new Site()) {
      List<String> load = load(options.getOrDefault("load", "small"), site);
      Process proxy = site.start(library);
      for (int connections : library.equals("ashlar") ? JVM_WARM_UP : List.of(CONNECTIONS)) {
        send(load, connections, options.getOrDefault("-w", "4"));
      }
      WrkResult result = send(load, CONNECTIONS, options.getOrDefault("-r", "8"));
      String csv =
          "Benchmark,Score,Unit\nproxy,%s,ops/s\nproxy:p0.99,%s,ms/op\n"
              .formatted(result.requestsPerSecond(), result.p99Millis());
      return Files.exists(Path.of("/proc/self/status"))
          ? csv + "proxy:memory," + residentMiB(proxy) + ",MiB\n"
          : csv;
    }
  }

  /** Returns wrk's command for a load. Connections stay open, so TLS handshakes hardly count. */
  private static List<String> load(String name, Site site) throws IOException {
    List<String> command = new ArrayList<>(List.of(Programs.find("wrk"), "-t1", "--latency"));
    // The first TLS handshakes of a cold JVM can exceed the default of two seconds.
    command.add("--timeout=30s");
    switch (name) {
      case "small" -> command.add(site.plainUrl());
      case "tls" -> command.add(site.tlsUrl());
      case "page" -> {
        BROWSER_HEADERS.forEach(header -> command.addAll(List.of("-H", header)));
        command.add(site.plainUrl() + "/page");
      }
      default -> throw new IllegalArgumentException("unknown load: " + name);
    }
    return command;
  }

  private static WrkResult send(List<String> load, int connections, String seconds)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(load);
    command.addAll(1, List.of("-c" + connections, "-d" + seconds));
    return WrkResult.parse(Programs.run(command));
  }

  /** Adds up the resident memory of a process and its workers. */
  private static double residentMiB(Process proxy) throws IOException {
    double kibibytes = 0;
    for (ProcessHandle process :
        Stream.concat(Stream.of(proxy.toHandle()), proxy.descendants()).toList()) {
      for (String line : Files.readAllLines(Path.of("/proc/" + process.pid() + "/status"))) {
        if (line.startsWith("VmRSS:")) {
          kibibytes += Double.parseDouble(line.replaceAll("\\D", ""));
        }
      }
    }
    return kibibytes / 1024;
  }
}
