package io.ashlar.kv.tool;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.kv.ClusterChange;
import io.ashlar.kv.ClusterStatus;
import io.ashlar.kv.ConditionalBucket;
import io.ashlar.kv.KvClient;
import io.ashlar.kv.KvException;
import io.ashlar.kv.KvNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.Security;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParseResult;

/** The command line. Exit codes: 0 success, 1 failure or nothing found, 2 wrong usage. */
@Command(
    name = "kv",
    mixinStandardHelpOptions = true,
    scope = CommandLine.ScopeType.INHERIT,
    description = "Runs, uses and administers a replicated key-value store.")
public final class KvTool {
  private static final String IF_VALUE_HELP = "Only if the key has this value.";
  private static final String PLAN_HELP = "Prints what would move, and changes nothing.";
  private static final String MEMBER_LABEL = "NAME=HOST:PORT";

  private final PrintWriter out;

  private KvTool(PrintWriter out) {
    this.out = out;
  }

  /**
   * Runs a command and exits.
   *
   * @param arguments see {@code --help}
   */
  public static void main(String[] arguments) {
    Properties system = System.getProperties();
    system.putIfAbsent("org.slf4j.simpleLogger.showDateTime", "true");
    system.putIfAbsent("org.slf4j.simpleLogger.defaultLogLevel", logLevel(arguments));
    // The HTTP server would otherwise wait indefinitely for the rest of a request.
    system.putIfAbsent("sun.net.httpserver.maxReqTime", "10");
    // A pod comes back with a new address, and the JVM would keep the old one for 30 seconds.
    Security.setProperty("networkaddress.cache.negative.ttl", "1");
    if (Security.getProperty("networkaddress.cache.ttl") == null) {
      Security.setProperty("networkaddress.cache.ttl", "1");
    }
    System.exit(
        run(
            new PrintWriter(System.out, true, UTF_8),
            new PrintWriter(System.err, true, UTF_8),
            arguments));
  }

  static String logLevel(String... arguments) {
    return List.of(arguments).indexOf("server") == 0 ? "info" : "error";
  }

  static int run(PrintWriter out, PrintWriter err, String... arguments) {
    // The JVM puts this character in place of bytes that it cannot decode.
    if (Stream.of(arguments).anyMatch(argument -> argument.contains(Character.toString(0xFFFD)))) {
      err.println(
          "an argument contains characters that the current locale cannot decode: set LC_ALL=C.UTF-8");
      return CommandLine.ExitCode.USAGE;
    }
    CommandLine line =
        new CommandLine(new KvTool(out)).setExpandAtFiles(false).setOut(out).setErr(err);
    // A value such as -hello would otherwise count as -h, and the command would exit with 0.
    line.setPosixClusteredShortOptionsAllowed(false);
    line.setExecutionStrategy(KvTool::execute);
    line.setExecutionExceptionHandler((failure, command, parsed) -> {
      err.println(failure instanceof IOException ? failure : failure.getMessage());
      return failure instanceof IllegalArgumentException ? CommandLine.ExitCode.USAGE : 1;
    });
    return line.execute(arguments);
  }

  /**
   * Executes a command. Fails if its output could not be written, or if {@code --help} or {@code
   * --version} is mixed with other arguments, which would skip the command and still exit with 0.
   */
  private static int execute(ParseResult parsed) {
    List<CommandLine> commands = parsed.asCommandLineList();
    CommandLine command = commands.get(commands.size() - 1);
    if ((command.isUsageHelpRequested() || command.isVersionHelpRequested())
        && parsed.originalArgs().size() > commands.size()) {
      throw new ParameterException(
          command,
          "--help and --version cannot be combined with other arguments: put -- before a key or value that begins with a hyphen");
    }
    int code = new CommandLine.RunLast().execute(parsed);
    if (command.getOut().checkError()) {
      command.getErr().println("cannot write the output: check for a full disk or a closed pipe");
      return 1;
    }
    return code;
  }

  @Command(description = "Runs a node until the process is stopped.")
  @SuppressWarnings("try") // the probes only need to be closed
  void server(
      @Option(names = "--config", required = true, description = "A properties file.") Path file)
      throws IOException {
    ServerConfig config = new ServerConfig(file, System.getenv());
    Optional<InetSocketAddress> http = config.http();
    try (KvNode node = config.builder().build();
        Probes _ = http.isPresent() ? new Probes(node, http.get()) : null) {
      Runtime.getRuntime().addShutdownHook(new Thread(node::close));
      new CountDownLatch(1).await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Command(description = "Prints a value.")
  int get(
      @Mixin ClientOptions cluster,
      @Mixin BucketName bucket,
      @Parameters(paramLabel = "KEY") String key) {
    try (KvClient client = cluster.connect()) {
      String value = exists(client, bucket.name()) ? bucket.open(client).get(key) : null;
      Optional.ofNullable(value).ifPresent(out::println);
      return value == null ? 1 : 0;
    }
  }

  @Command(description = "Sets a value. Exits with 1 if a condition does not hold.")
  int put(
      @Mixin ClientOptions cluster,
      @Mixin BucketName bucket,
      @Option(names = "--if-absent", description = "Only if the key has no value.")
          boolean ifAbsent,
      @Option(names = "--if-value", paramLabel = "OLD", description = IF_VALUE_HELP)
          Optional<String> expected,
      @Option(
              names = "--time-to-live",
              paramLabel = "TIME",
              description = "When the value expires, such as 90s, 30m, 12h, 7d or forever.")
          Optional<String> timeToLive,
      @Parameters(paramLabel = "KEY") String key,
      @Parameters(paramLabel = "VALUE") String value) {
    if (ifAbsent && expected.isPresent()) {
      throw new IllegalArgumentException("--if-absent and --if-value cannot be used together");
    }
    bucket.isConditional |= ifAbsent || expected.isPresent();
    // It is passed with the write, so that one value does not give the whole bucket a time to live.
    Duration time = timeToLive.map(TimeToLiveText::parse).orElse(null);
    try (KvClient client = cluster.connect()) {
      if (ifAbsent) {
        ConditionalBucket<String, String> values = bucket.openConditional(client);
        return (time == null
                ? values.putIfAbsent(key, value)
                : values.putIfAbsent(key, value, time))
            ? 0
            : 1;
      } else if (expected.isPresent()) {
        if (!exists(client, bucket.name())) {
          return 1;
        }
        ConditionalBucket<String, String> values = bucket.openConditional(client);
        String old = expected.get();
        return (time == null
                ? values.compareAndSet(key, old, value)
                : values.compareAndSet(key, old, value, time))
            ? 0
            : 1;
      } else if (time == null) {
        bucket.open(client).put(key, value);
      } else {
        bucket.open(client).put(key, value, time);
      }
      return 0;
    }
  }

  @Command(description = "Deletes a key. Exits with 1 if a condition does not hold.")
  int delete(
      @Mixin ClientOptions cluster,
      @Mixin BucketName bucket,
      @Option(names = "--if-value", paramLabel = "OLD", description = IF_VALUE_HELP)
          Optional<String> expected,
      @Parameters(paramLabel = "KEY") String key) {
    bucket.isConditional |= expected.isPresent();
    try (KvClient client = cluster.connect()) {
      boolean exists = exists(client, bucket.name());
      if (expected.isPresent()) {
        return exists && bucket.openConditional(client).compareAndDelete(key, expected.get())
            ? 0
            : 1;
      } else if (exists) {
        bucket.open(client).delete(key);
      }
      return 0;
    }
  }

  @Command(
      description =
          "Deletes all values of a bucket of any types. Exits with 1 if it does not exist.")
  int clear(@Mixin ClientOptions cluster, @Parameters(paramLabel = "BUCKET") String bucket) {
    try (KvClient client = cluster.connect()) {
      return client.clearBucket(bucket) ? 0 : 1;
    }
  }

  @Command(description = "Deletes a bucket with all its data. Exits with 1 if it does not exist.")
  int drop(@Mixin ClientOptions cluster, @Parameters(paramLabel = "BUCKET") String bucket) {
    try (KvClient client = cluster.connect()) {
      return client.dropBucket(bucket) ? 0 : 1;
    }
  }

  @Command(
      name = "lift-time-to-live",
      description =
          "Lets a bucket accept values without an expiry again. Exits with 1 if it does not exist.")
  int liftTimeToLive(
      @Mixin ClientOptions cluster, @Parameters(paramLabel = "BUCKET") String bucket) {
    try (KvClient client = cluster.connect()) {
      return client.liftTimeToLive(bucket) ? 0 : 1;
    }
  }

  @Command(
      description = "Replaces the metadata group after most nodes have lost their directories.")
  void recover(
      @Mixin ClientOptions cluster,
      @Option(
              names = "--accept-loss",
              paramLabel = "BUCKETS",
              defaultValue = "",
              description = "Buckets that may lose whole partitions, separated by commas.")
          String buckets) {
    try (KvClient client = cluster.connect()) {
      client.recoverMetadata(buckets.split(",", -1));
    }
  }

  /**
   * Returns whether a bucket exists. Commands check this first, because opening a bucket with a
   * mistyped name would create it. Throws if the bucket is not listed and no leader is reachable,
   * because nodes that are cut off from the leader may have missed its creation.
   */
  private static boolean exists(KvClient client, String bucket) {
    ClusterStatus status = client.status();
    boolean isListed = status.buckets().contains(bucket);
    if (!isListed && status.nodes().stream().noneMatch(ClusterStatus.Node::leadsGroup)) {
      throw new KvException(
          "cannot tell whether the bucket %s exists, because no reachable node leads the metadata group: retry later. %s"
              .formatted(bucket, status));
    }
    return isListed;
  }

  @Command(description = "Prints the nodes. Exits with 1 unless all serve and nothing moves.")
  int status(@Mixin ClientOptions cluster) {
    try (KvClient client = cluster.connect()) {
      ClusterStatus status = client.status();
      out.println(status);
      out.printf("cluster id %016x%n", status.clusterId());
      return status.isHealthy() ? 0 : 1;
    }
  }

  @Command(description = "Adds a node, and waits until its partitions have moved.")
  void join(
      @Mixin ClientOptions cluster,
      @Option(names = "--plan", description = PLAN_HELP) boolean isPlan,
      @Option(
              names = "--replace",
              paramLabel = "NAME",
              description = "A node that leaves in the same move.")
          Optional<String> replaced,
      @Option(names = "--zone", defaultValue = "", description = "The zone of the node.")
          String zone,
      @Option(
              names = "--weight",
              defaultValue = "1",
              description = "Its share of the data. Default: 1.")
          double weight,
      @Parameters(paramLabel = MEMBER_LABEL) String member) {
    ClusterChange change =
        replaced
            .map(name -> ClusterChange.replace(name, member))
            .orElseGet(() -> ClusterChange.join(member));
    change(cluster, change.withPlacement(zone, weight), isPlan);
  }

  @Command(description = "Removes a node, and waits until its partitions have moved.")
  void leave(
      @Mixin ClientOptions cluster,
      @Option(names = "--plan", description = PLAN_HELP) boolean isPlan,
      @Parameters(paramLabel = "NAME") String name) {
    change(cluster, ClusterChange.leave(name), isPlan);
  }

  private void change(ClientOptions cluster, ClusterChange change, boolean isPlan) {
    try (KvClient client = cluster.connect()) {
      out.println(client.plan(change));
      if (!isPlan) {
        client.change(change);
        out.println(client.status());
      }
    }
  }

  @Command(description = "Writes all buckets to a file.")
  void backup(@Mixin ClientOptions cluster, @Parameters(paramLabel = "FILE") Path file) {
    try (KvClient client = cluster.connect()) {
      out.println(client.backup(file) + " values written to " + file);
    }
  }

  @Command(description = "Creates the buckets of a backup.")
  void restore(
      @Mixin ClientOptions cluster,
      @Option(
              names = "--bucket",
              paramLabel = "BUCKET",
              description = "Restores only this bucket. Can be repeated.")
          String @Nullable [] buckets,
      @Parameters(paramLabel = "FILE") Path file) {
    try (KvClient client = cluster.connect()) {
      out.println(
          (buckets == null ? client.restore(file) : client.restore(file, buckets))
              + " values restored");
    }
  }
}
