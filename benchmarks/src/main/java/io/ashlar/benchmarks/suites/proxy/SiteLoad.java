package io.ashlar.benchmarks.suites.proxy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.benchmarks.harness.fork.Counting;
import io.ashlar.benchmarks.harness.fork.TemporaryFolder;
import io.ashlar.benchmarks.suites.rpc.Certificate;
import io.ashlar.testkit.process.FreePorts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Four closed-loop loads through one proxy process, each with 64 concurrent requests, and the
 * resident memory afterwards. A failed request fails the measurement.
 */
public final class SiteLoad implements Counting {
  /** HTTP/1.1 with 13 bytes. */
  public static final String SMALL = "small";

  /** HTTP/1.1 with a browser's headers and 16 KiB. */
  public static final String BROWSER = "browser";

  /** HTTP/1.1 over TLS 1.3 with keep-alive. */
  public static final String TLS = "tls";

  /** HTTP/2 over TLS 1.3, with eight streams on each of eight connections. */
  public static final String HTTP2 = "http2";

  /** The resident memory of all processes of the proxy. */
  public static final String MEMORY = "memory";

  /** The 99th percentile of the small requests. A closed loop understates the effect of stalls. */
  public static final String P99 = "closed-loop-p99";

  /**
   * wrk begins each run with 64 handshakes on the slow curve P-384. They would take an eighth of
   * our processor time in a run of two seconds, although this load is about open connections.
   */
  private static final int TLS_SECONDS = 8;

  private static final Pattern PERCENTILE = Pattern.compile(" 99%\\s+([\\d.]+)(us|ms|s)");
  private static final Pattern RATE =
      Pattern.compile("Requests/sec:\\s+([\\d.]+)|, ([\\d.]+) req/s");
  private static final Pattern ERRORS =
      Pattern.compile("Non-2xx|Socket errors| [1-9]\\d* (failed|errored)");
  private static final List<String> BROWSER_HEADERS =
      List.of(
          "User-Agent: Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 Chrome/140.0 Safari/537.36",
          "Accept: text/html,application/xhtml+xml,application/xml;q=0.9,image/webp,*/*;q=0.8",
          "Accept-Language: en-US,en;q=0.9",
          "Accept-Encoding: gzip, deflate, br, zstd",
          "Referer: https://shop.example/products",
          "Sec-Fetch-Site: same-origin",
          "Sec-Fetch-Mode: navigate",
          "Sec-Fetch-Dest: document",
          "Cookie: session=" + "0123456789abcdef".repeat(16));

  /** Called by name. */
  public SiteLoad() {}

  @Override
  public Map<String, Double> count(String program) throws IOException {
    Path folder = Files.createTempDirectory("site");
    List<Process> processes = new ArrayList<>();
    try {
      SiteProxy proxy = SiteProxy.valueOf(program);
      SiteProxy.Ports ports =
          new SiteProxy.Ports(FreePorts.next(), FreePorts.next(), FreePorts.next());
      processes.add(start(SiteProxy.origin(folder, ports.origin()), ports.origin()));
      processes.add(start(proxy.command(folder, ports, Certificate.create(folder)), ports.tls()));
      Map<String, List<String>> loads = loads(ports, 64);
      if (proxy == SiteProxy.ASHLAR) {
        // The JIT compiler needs about 30 s of CPU time. One request at a time leaves it a core.
        for (int concurrency : new int[] {64, 1, 1, 64, 1, 64}) {
          for (List<String> load : loads(ports, concurrency).values()) {
            run(load, 2);
          }
        }
      }
      Map<String, Double> results = new LinkedHashMap<>();
      for (Map.Entry<String, List<String>> load : loads.entrySet()) {
        String output = run(load.getValue(), load.getKey().equals(TLS) ? TLS_SECONDS : 2);
        MatchResult rate = find(RATE, output);
        results.put(load.getKey(), Double.parseDouble(rate.group(rate.group(1) == null ? 2 : 1)));
        if (load.getKey().equals(SMALL)) {
          results.put(P99, micros(find(PERCENTILE, output)));
        }
      }
      results.put(MEMORY, residentMebibytes(processes.get(1)));
      return results;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    } finally {
      processes.forEach(Process::destroy);
      processes.forEach(process -> process.onExit().join());
      new TemporaryFolder(folder).close();
    }
  }

  private static Process start(List<String> command, int port)
      throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    for (int attempt = 0; attempt < 600 && !process.waitFor(50, TimeUnit.MILLISECONDS); attempt++) {
      try {
        new Socket(InetAddress.getLoopbackAddress(), port).close();
        return process;
      } catch (ConnectException e) {
        // It does not listen yet.
      }
    }
    process.destroy();
    throw new IOException(command.get(0) + " does not listen on port " + port);
  }

  /** Returns the command lines, each of which ends with the option for its duration. */
  private static Map<String, List<String>> loads(SiteProxy.Ports ports, int concurrency) {
    String connections = "-c" + concurrency;
    int streams = (int) Math.sqrt(concurrency);
    String plain = "http://127.0.0.1:" + ports.plain();
    String secure = "https://127.0.0.1:" + ports.tls();
    List<String> browser = new ArrayList<>(List.of("wrk", "-t1", connections, plain + "/page"));
    BROWSER_HEADERS.forEach(header -> browser.addAll(List.of("-H", header)));
    browser.add("-d");
    Map<String, List<String>> loads = new LinkedHashMap<>();
    loads.put(HTTP2, List.of("h2load", "-t1", "-c" + streams, "-m" + streams, secure + "/", "-D"));
    loads.put(TLS, List.of("wrk", "-t1", connections, secure + "/", "-d"));
    loads.put(BROWSER, browser);
    loads.put(SMALL, List.of("wrk", "-t1", connections, plain + "/", "--latency", "-d"));
    return loads;
  }

  private static String run(List<String> load, int seconds)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(load);
    command.add(Integer.toString(seconds));
    Process generator = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(generator.getInputStream().readAllBytes(), UTF_8);

    if (generator.waitFor() != 0
        || ERRORS.matcher(output).find()
        || (command.get(0).equals("h2load") && !output.contains("protocol: h2"))) {
      throw new IOException(command.get(0) + " has failed: " + output);
    }
    return output;
  }

  private static MatchResult find(Pattern pattern, String output) throws IOException {
    return pattern
        .matcher(output)
        .results()
        .findFirst()
        .orElseThrow(() -> new IOException("no result in " + output));
  }

  private static double micros(MatchResult time) {
    return Double.parseDouble(time.group(1))
        * switch (time.group(2)) {
          case "us" -> 1;
          case "ms" -> 1e3;
          default -> 1e6;
        };
  }

  private static double residentMebibytes(Process proxy) throws IOException {
    double kibibytes = 0;
    for (ProcessHandle process :
        Stream.concat(Stream.of(proxy.toHandle()), proxy.descendants()).toList()) {
      Matcher resident =
          Pattern.compile("VmRSS:\\s+(\\d+)")
              .matcher(Files.readString(Path.of("/proc/" + process.pid() + "/status")));
      kibibytes += resident.find() ? Double.parseDouble(resident.group(1)) : 0;
    }
    return kibibytes / 1024;
  }
}
