package io.ashlar.raft.tool;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.network.Addresses;
import io.ashlar.network.Cluster;
import io.ashlar.raft.GroupMember;
import io.ashlar.raft.MembershipChange;
import io.ashlar.raft.RaftClient;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.RaftRecovery;
import io.ashlar.raft.map.KeyValue;
import io.ashlar.raft.map.Listing;
import io.ashlar.raft.map.MapStateMachine;
import io.ashlar.raft.map.ReplicatedMap;
import io.ashlar.raft.map.Watch;
import io.ashlar.raft.map.WatchEvent;
import io.ashlar.resilience.concurrent.Blocking;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.Security;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParseResult;

/**
 * The command line. Exit codes: 0 for success, 1 for a failure or an absent key, 2 for wrong usage.
 */
@Command(
    name = "raft",
    mixinStandardHelpOptions = true,
    scope = CommandLine.ScopeType.INHERIT,
    description = "Runs and uses a replicated map.")
public final class RaftTool {
  private static final String SELF_HELP = "The name of this member.";
  private static final String DIRECTORY_HELP = "The directory of this member.";

  /** The character that the JVM substitutes for bytes that it cannot decode. */
  private static final int REPLACEMENT_CHARACTER = 0xFFFD;

  private final PrintWriter out;

  private RaftTool(PrintWriter out) {
    this.out = out;
  }

  /**
   * Runs a command and exits.
   *
   * @param arguments see {@code --help}
   */
  public static void main(String[] arguments) {
    System.getProperties()
        .putIfAbsent("org.slf4j.simpleLogger.defaultLogLevel", logLevelOf(arguments));
    System.getProperties().putIfAbsent("org.slf4j.simpleLogger.showDateTime", "true");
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

  /** Returns the log level. Only a server logs its progress; other commands just print results. */
  static String logLevelOf(String... arguments) {
    return Stream.of(arguments).limit(1).anyMatch("server"::equals) ? "info" : "error";
  }

  static int run(PrintWriter out, PrintWriter err, String... arguments) {
    if (String.join(" ", arguments).indexOf(REPLACEMENT_CHARACTER) >= 0) {
      err.println("an argument is not valid in the encoding of this locale: set LC_ALL=C.UTF-8");
      return CommandLine.ExitCode.USAGE;
    }
    return new CommandLine(new RaftTool(out))
        .setExpandAtFiles(false)
        .setPosixClusteredShortOptionsAllowed(false) // Otherwise the value -hello means -h.
        .setOut(out)
        .setErr(err)
        .setExecutionStrategy(RaftTool::execute)
        .setExecutionExceptionHandler((failure, command, parsed) -> {
          err.println(failure.getMessage());
          return failure instanceof IllegalArgumentException ? CommandLine.ExitCode.USAGE : 1;
        })
        .execute(arguments);
  }

  /**
   * Executes a command. Fails if its output could not be written, or if {@code --help} or {@code
   * --version} is mixed with other arguments, which would skip the command and still exit with 0.
   */
  private static int execute(ParseResult parsed) {
    List<CommandLine> commands = parsed.asCommandLineList();
    CommandLine command = commands.getLast();
    if ((command.isUsageHelpRequested() || command.isVersionHelpRequested())
        && parsed.originalArgs().size() > commands.size()) {
      throw new ParameterException(
          command,
          "--help and --version allow no other arguments: put -- before a key or value that begins with a dash");
    }
    int code = new CommandLine.RunLast().execute(parsed);
    if (command.getOut().checkError()) {
      command.getErr().println("cannot write the output: the disk is full, or the pipe is closed");
      return 1;
    }
    return code;
  }

  @Command(description = "Runs a member until it is stopped or fails.")
  @SuppressWarnings("try") // The probes only have to be closed.
  int server(
      @Mixin ClusterOptions group,
      @Option(names = "--self", required = true, description = SELF_HELP) String self,
      @Option(names = "--directory", required = true, description = DIRECTORY_HELP) Path directory,
      @Option(names = "--listen", description = "The local host:port, if it differs.")
          Optional<String> listen,
      @Option(names = "--http", description = "The local host:port of /ready and /health.")
          Optional<String> http,
      @Option(
              names = "--administrators",
              defaultValue = "",
              description = "Certificate names that may administer remotely.")
          String administrators,
      @Option(
              names = "--bootstrap",
              description = "Lets a member that lists only itself bootstrap a new group.")
          boolean bootstraps) {
    Cluster member = group.ofMember(self, directory);
    Cluster cluster = bootstraps ? member.withBootstrap() : member;
    Optional<InetSocketAddress> probeAddress = http.map(Addresses::parse);
    CompletableFuture<Throwable> failure = new CompletableFuture<>();
    try (RaftNode node =
            RaftNode.builder(listen.map(cluster::withListenAddress).orElse(cluster))
                .stateMachine(new MapStateMachine())
                .serveClients()
                .administrators(
                    Stream.of(administrators.split(",", -1))
                        .filter(Predicate.not(String::isEmpty))
                        .toArray(String[]::new))
                .build();
        Probes _ = probeAddress.map(address -> new Probes(node, address)).orElse(null)) {
      Runtime.getRuntime().addShutdownHook(new Thread(node::close));
      node.onFailure(failure::complete);
      out.println(self + " has failed: " + Blocking.get(failure));
      return 1;
    } catch (InterruptedException | ExecutionException e) {
      return 0;
    }
  }

  @Command(description = "Prints a value.")
  int get(@Mixin ClusterOptions group, @Parameters(paramLabel = "KEY") String key) {
    try (ReplicatedMap map = ReplicatedMap.connect(group.ofClient())) {
      Optional<byte[]> value = Optional.ofNullable(map.get(key));
      value.ifPresent(bytes ->
          out.println(
              textOf(bytes)
                  .orElseThrow(() ->
                      new IllegalStateException(
                          "the value of "
                              + key
                              + " is not UTF-8 text: read it with ReplicatedMap"))));
      return value.isPresent() ? 0 : 1;
    }
  }

  /** Returns a value as a string, unless decoding it would replace some of its bytes. */
  private static Optional<String> textOf(byte[] value) {
    return Optional.of(new String(value, UTF_8))
        .filter(text -> Arrays.equals(text.getBytes(UTF_8), value));
  }

  @Command(description = "Sets a value.")
  void put(
      @Mixin ClusterOptions group,
      @Parameters(paramLabel = "KEY") String key,
      @Parameters(paramLabel = "VALUE") String value) {
    try (ReplicatedMap map = ReplicatedMap.connect(group.ofClient())) {
      map.put(key, value.getBytes(UTF_8));
    }
  }

  @Command(description = "Deletes a key. Exits with 1 if it was absent.")
  int delete(@Mixin ClusterOptions group, @Parameters(paramLabel = "KEY") String key) {
    try (ReplicatedMap map = ReplicatedMap.connect(group.ofClient())) {
      return map.delete(key) ? 0 : 1;
    }
  }

  @Command(description = "Lists the leases, after an optional revocation.")
  void leases(
      @Mixin ClusterOptions group,
      @Option(names = "--revoke", paramLabel = "ID", description = "A lease whose client is gone.")
          Optional<Long> revoked) {
    try (ReplicatedMap map = ReplicatedMap.connect(group.ofClient())) {
      revoked.ifPresent(id ->
          out.println("lease " + id + (map.revokeLease(id) ? " is revoked" : " does not exist")));
      map.leases().forEach(out::println);
    }
  }

  @Command(description = "Sets how much memory the map may use on each member.")
  void quota(@Mixin ClusterOptions group, @Parameters(paramLabel = "BYTES") long bytes) {
    try (ReplicatedMap map = ReplicatedMap.connect(group.ofClient())) {
      map.setQuota(bytes);
    }
  }

  @Command(description = "Prints the keys with a prefix, and then their changes.")
  void watch(
      @Mixin ClusterOptions group,
      @Parameters(paramLabel = "PREFIX") String prefix,
      @Option(names = "--changes", description = "Ends after this many changes.")
          Optional<Long> changes) {
    if (changes.orElse(0L) < 0) {
      throw new IllegalArgumentException("--changes=" + changes.get() + ", must be >= 0");
    }
    try (ReplicatedMap map = ReplicatedMap.connect(group.ofClient())) {
      Listing listing = map.list(prefix);
      listing.entries().forEach(entry -> print(new WatchEvent(entry, false)));
      Watch watch = map.watch(prefix, listing.revision());
      for (long left = changes.orElse(Long.MAX_VALUE); left > 0 && !out.checkError(); ) {
        List<WatchEvent> events = watch.next(Duration.ofMinutes(1));
        events.forEach(this::print);
        left -= events.size();
      }
    }
  }

  private void print(WatchEvent event) {
    KeyValue entry = event.entry();
    out.println(
        entry.revision()
            + " "
            + entry.key()
            + (event.isDeletion()
                ? " deleted"
                : " = " + textOf(entry.value()).orElse("(not UTF-8 text)")));
  }

  @Command(description = "Lists the members, after an optional change.")
  void members(
      @Mixin ClusterOptions group,
      @Option(names = "--add", description = "A new member, as d=host4:7100.") Optional<String> add,
      @Option(names = "--remove", description = "A member that leaves; with --add, in exchange.")
          Optional<String> remove,
      @Option(names = "--leader", description = "The member that is to lead.")
          Optional<String> leader) {
    // Creating the changes validates all arguments, before the first change is made.
    List<MembershipChange> changes = new ArrayList<>();
    if (add.isPresent() && remove.isPresent()) {
      changes.add(MembershipChange.replace(remove.get(), add.get()));
    } else {
      add.map(MembershipChange::add).ifPresent(changes::add);
      remove.map(MembershipChange::remove).ifPresent(changes::add);
    }
    leader.map(MembershipChange::transferLeadership).ifPresent(changes::add);
    administer(
        group,
        client -> {
          changes.forEach(change -> Blocking.join(client.changeAsync(change)));
          client.members().forEach(member -> out.println(lineOf(member)));
        });
  }

  /**
   * Makes requests whose arguments are valid. If the group rejects one, for example for lack of a
   * permission or a majority, that is a failure rather than wrong usage.
   */
  private static void administer(ClusterOptions group, Consumer<RaftClient> requests) {
    RaftClient client = RaftClient.connect(group.ofClient());
    try (client) {
      requests.accept(client);
    } catch (IllegalArgumentException | CompletionException e) {
      throw new IllegalStateException(Objects.requireNonNullElse(e.getCause(), e).getMessage(), e);
    }
  }

  private static String lineOf(GroupMember member) {
    return "%s %s %s %s lag %s"
        .formatted(
            member.name(),
            member.address(),
            member.role().name().toLowerCase(Locale.ROOT),
            member.isConnected() ? "connected" : "disconnected",
            member.lag());
  }

  @Command(description = "Prints the state of each member; fails if there is no leader.")
  int status(
      @Mixin ClusterOptions group,
      @Option(names = "--voter", description = "Also fails unless this member votes.")
          Optional<String> voter) {
    try (RaftClient client = RaftClient.connect(group.ofClient())) {
      List<GroupMember> members = client.members();
      out.println(client.describe());
      Predicate<GroupMember> isNamed = member -> voter.equals(Optional.of(member.name()));
      return voter.isEmpty()
              || members.stream()
                  .filter(isNamed)
                  .filter(GroupMember::isVoter)
                  .anyMatch(GroupMember::isConnected)
          ? 0
          : 1;
    }
  }

  @Command(description = "Writes a backup while the group runs.")
  void backup(@Mixin ClusterOptions group, @Parameters(paramLabel = "FILE") Path file) {
    administer(group, client -> out.println(file + " covers revision " + client.backup(file)));
  }

  @Command(description = "Creates the directory of one member of a new group from a backup.")
  void restore(
      @Mixin ClusterOptions group,
      @Option(names = "--self", required = true, description = SELF_HELP) String self,
      @Option(names = "--directory", required = true, description = DIRECTORY_HELP) Path directory,
      @Parameters(paramLabel = "FILE") String file) {
    RaftRecovery.restore(ClusterOptions.existingFile(file), group.ofMember(self, directory));
    printNextStep();
  }

  @Command(description = "Makes a stopped survivor the founder of a new group.")
  void recover(
      @Mixin ClusterOptions group,
      @Option(names = "--self", required = true, description = SELF_HELP) String self,
      @Option(names = "--directory", required = true, description = DIRECTORY_HELP)
          Path directory) {
    RaftRecovery.recover(group.ofMember(self, directory), new MapStateMachine());
    printNextStep();
  }

  private void printNextStep() {
    out.println("Done. Empty the directories of the other members, and start all members.");
  }
}
