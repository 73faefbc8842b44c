import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.kv.Bucket;
import io.ashlar.kv.BucketOptions;
import io.ashlar.kv.KvException;
import io.ashlar.kv.KvNode;
import io.ashlar.network.Cluster;
import io.ashlar.network.peer.Peers;
import io.ashlar.raft.CommandTypes;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.Snapshotter;
import io.ashlar.raft.TypedStateMachine;
import io.ashlar.raft.map.MapStateMachine;
import io.ashlar.raft.map.ReplicatedMap;
import io.ashlar.rpc.RpcClient;
import io.ashlar.rpc.RpcServer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Scanner;
import java.util.Set;
import java.util.TreeSet;

/**
 * One process of the rolling upgrade. It receives orders through rpc, and stores them in both a
 * Raft group and a key-value store. It responds to each command with one word, and ends at the
 * first failure.
 */
public record UpgradeNode(
    RaftNode raft, ReplicatedMap map, KvNode kv, RaftNode ranks, Ranking ranking) {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final String DOCUMENT = "x".repeat(1_000);

  public record Order(int number, String item) {
    static Order of(int number) {
      return new Order(number, "item " + number);
    }
  }

  public interface Orders {
    Order place(Order order);
  }

  /** Keeps the numbers of the orders in a sorted set, and saves it with a typed snapshot. */
  public static final class Ranking extends TypedStateMachine<Integer, Integer> {
    static final CommandTypes<Integer, Integer> TYPES =
        CommandTypes.of(Integer.class, Integer.class);

    public record State(Set<Integer> numbers) {}

    private Set<Integer> numbers = new TreeSet<>();
    private volatile boolean isRestored;

    Ranking() {
      super(TYPES);
    }

    @Override
    protected Integer execute(long index, Integer number) {
      numbers.add(number);
      return numbers.size();
    }

    @Override
    protected Snapshotter snapshotter() {
      return Snapshotter.ofValue(
          State.class,
          () -> new State(numbers),
          saved -> {
            numbers = new TreeSet<>(saved.numbers());
            isRestored = true;
          });
    }
  }

  /** The arguments are the node's name, all members, a directory and the port for rpc. */
  public static void main(String[] arguments) throws InterruptedException {
    Cluster cluster = Cluster.of(arguments[0], arguments[1]).withDirectory(Path.of(arguments[2]));
    MapStateMachine state = new MapStateMachine();
    Ranking ranking = new Ranking();
    try (Peers peers = Peers.open(cluster);
        RaftNode raft = RaftNode.builder(peers).stateMachine(state).timeout(TIMEOUT).build();
        RaftNode ranks =
            RaftNode.builder(peers)
                .group("ranking")
                .stateMachine(ranking)
                .timeout(TIMEOUT)
                .build();
        ReplicatedMap map = ReplicatedMap.of(raft.client());
        KvNode kv = KvNode.builder(peers).timeout(TIMEOUT).build()) {
      new UpgradeNode(raft, map, kv, ranks, ranking).serve(Integer.parseInt(arguments[3]));
    }
  }

  private void serve(int port) throws InterruptedException {
    try (RpcServer server =
            RpcServer.builder().port(port).service(Orders.class, this::store).build();
        Scanner commands = new Scanner(System.in)) {
      while (commands.hasNext()) {
        String response = "ok";
        switch (commands.next()) {
          case "await" -> awaitReadable();
          case "write" -> place(Order.of(commands.nextInt()), commands.nextInt());
          case "verify" -> verify(commands.nextInt());
          case "restored" -> check(ranking.isRestored, "No snapshot has arrived");
          case "demands-expiry" -> verifyThatSessionsNeedAnExpiry();
          case "lift" -> response = tryToLift(commands.next()) ? "lifted" : "refused";
          case "needs-no-expiry" -> verifyThatNoExpiryIsNeeded(commands.next());
          default -> throw new IllegalArgumentException("The command is unknown");
        }
        System.out.println(response);
      }
    }
  }

  private void awaitReadable() throws InterruptedException {
    raft.awaitLeader();
    Instant deadline = Instant.now().plus(TIMEOUT);
    while (!kv.isReadable() || !ranks.isReady()) {
      check(Instant.now().isBefore(deadline), "The node does not become readable");
      Thread.sleep(20);
    }
  }

  private void place(Order order, int port) {
    try (RpcClient client =
        RpcClient.builder().address("localhost", port).timeout(TIMEOUT).build()) {
      check(order.equals(client.service(Orders.class).place(order)), "rpc has changed " + order);
    }
  }

  private Order store(Order order) {
    map.put("order-" + order.number(), order.item().getBytes(UTF_8));
    ranks.client().call(Ranking.TYPES, order.number());
    orders().put(order.number(), order);
    sessions().put(order.number(), order.item());
    documents().put(order.number(), DOCUMENT);
    documents().put(-order.number(), DOCUMENT, Duration.ofMillis(1));
    return order;
  }

  private void verify(int count) throws InterruptedException {
    for (int number = 1; number <= count; number++) {
      Order order = Order.of(number);
      check(
          Arrays.equals(map.get("order-" + number), order.item().getBytes(UTF_8)),
          "raft has lost " + order);
      check(order.equals(orders().get(number)), "kv has lost " + order);
      check(order.item().equals(sessions().get(number)), "kv has lost the session of " + order);
    }
    verifyDocuments(count);
    check(ranks.read(() -> ranking.numbers.size()) == count, "The ranking has lost an order");
    // The next snapshot transfer or restart then reads a snapshot that this build has written.
    raft.snapshotAsync().join();
    ranks.snapshotAsync().join();
  }

  /** These calls let a replica leave out values, which only some builds do. */
  private void verifyDocuments(int count) throws InterruptedException {
    Instant deadline = Instant.now().plus(TIMEOUT);
    while (documents().containsKey(-count)) {
      check(Instant.now().isBefore(deadline), "A document does not expire");
      Thread.sleep(20);
    }
    check(documents().containsKey(count), "kv has lost the last document");
    check(documents().size() == count, "kv miscounts its documents");
    check(
        documents().entries().stream().filter(entry -> entry.getValue().equals(DOCUMENT)).count()
            == count,
        "A scan has lost a document");
    Bucket<Integer, String> drafts = kv.bucket("drafts", Integer.class, String.class);
    drafts.put(count, DOCUMENT);
    drafts.clear();
    check(!drafts.containsKey(count), "clear has left a draft");
  }

  private Bucket<Integer, String> documents() {
    return kv.bucket("documents", Integer.class, String.class);
  }

  private void verifyThatSessionsNeedAnExpiry() {
    try {
      kv.bucket("sessions", Integer.class, String.class).put(0, "never expires");
      check(false, "The bucket has lost its time to live");
    } catch (KvException rejected) {
      check(rejected.getMessage().contains("time to live"), rejected.toString());
    }
  }

  /** A leader of the previous build ignores the request. That build may also lack the method. */
  private boolean tryToLift(String name) {
    BucketOptions options = BucketOptions.ofDefaults().withTimeToLive(Duration.ofDays(1));
    kv.bucket(name, Integer.class, String.class, options).put(1, "expires");
    try {
      return (Boolean) KvNode.class.getMethod("liftTimeToLive", String.class).invoke(kv, name);
    } catch (ReflectiveOperationException e) {
      check(String.valueOf(e.getCause()).contains("upgrade Ashlar"), e + ": " + e.getCause());
      return false;
    }
  }

  private void verifyThatNoExpiryIsNeeded(String name) throws InterruptedException {
    Bucket<Integer, String> bucket = kv.bucket(name, Integer.class, String.class);
    Instant deadline = Instant.now().plus(TIMEOUT);
    while (true) {
      try {
        bucket.put(2, "never expires");
        break;
      } catch (KvException notYetKnown) {
        check(Instant.now().isBefore(deadline), notYetKnown.toString());
        Thread.sleep(20);
      }
    }
    check("expires".equals(bucket.get(1)), "Lifting the time to live has lost a value");
    check(bucket.expiresAt(1).isPresent(), "Lifting the time to live has changed an expiry");
    check(bucket.expiresAt(2).isEmpty(), "A value expires although it was put without an expiry");
  }

  private Bucket<Integer, String> sessions() {
    BucketOptions options = BucketOptions.ofDefaults().withTimeToLive(Duration.ofDays(1));
    return kv.bucket("sessions", Integer.class, String.class, options);
  }

  private Bucket<Integer, Order> orders() {
    return kv.bucket("orders", Integer.class, Order.class);
  }

  private void check(boolean condition, String problem) {
    if (!condition) {
      throw new IllegalStateException(problem + "\n" + raft.describe() + "\n" + kv.describe());
    }
  }
}
