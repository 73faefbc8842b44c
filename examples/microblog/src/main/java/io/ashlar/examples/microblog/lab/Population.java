package io.ashlar.examples.microblog.lab;

import io.ashlar.examples.microblog.platform.Resources;
import io.ashlar.examples.microblog.platform.Shards;
import io.ashlar.examples.microblog.platform.Startup;
import io.ashlar.examples.microblog.social.Accounts;
import io.ashlar.examples.microblog.social.Sessions;
import io.ashlar.kv.KvStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The sample users. Accounts and follows are loaded in bulk, and posts go through the site. Loading
 * again changes nothing.
 */
final class Population {
  static final String PASSWORD = "ashlar-demo";
  static final String CELEBRITY = "celebrity";
  static final List<String> PEOPLE =
      List.of("ada", "barbara", "edsger", "grace", "leslie", "nancy");

  /** The accounts of the steady load. */
  static final List<String> BOTS = numbered(Accounts.BOT, 20);

  /** The checker's authors. The last one has enough followers to be pulled. */
  static final List<String> CHECKED = numbered(Accounts.BOT + "author-", 5);

  /** The checker's readers. Each follows all of the checker's authors. */
  static final List<String> CHECKING = numbered(Accounts.BOT + "reader-", 3);

  static final List<String> SAYINGS =
      Resources.text(Population.class, "sayings.txt").lines().toList();

  record Edge(String follower, String followee) {}

  private final Supplier<Shards> shards;
  private final Sessions sessions;
  private final Map<String, String> tokens = new ConcurrentHashMap<>();
  private final int fans;

  Population(Supplier<Shards> shards, KvStore store, int fans) {
    this.fans = fans;
    this.shards = shards;
    sessions = new Sessions(store, notice -> {});
  }

  static List<String> numbered(String prefix, int count) {
    return IntStream.rangeClosed(1, count).mapToObj(n -> prefix + n).toList();
  }

  /** Returns the token of a session, which is opened without a password. */
  String tokenOf(String user) {
    return tokens.computeIfAbsent(
        user, absent -> Startup.await("the store", () -> sessions.open(user)));
  }

  /** Returns the fans in the order in which a fan-out reaches them: that of their names. */
  List<String> fans() {
    return numbered("fan-", fans).stream().sorted().toList();
  }

  void load(Client client) {
    List<String> known = Stream.concat(PEOPLE.stream(), Stream.of(CELEBRITY)).toList();
    List<String> crowd = numbered("fan-", fans);
    addUsers(known, Accounts.hash(PASSWORD));
    addUsers(Stream.of(BOTS, CHECKED, CHECKING, crowd).flatMap(List::stream).toList(), "");
    follow(
        Stream.of(
                edges(hasSamplePosts() ? List.of() : PEOPLE, known),
                edges(BOTS, BOTS),
                edges(BOTS, known),
                edges(CHECKING, CHECKED),
                edges(crowd, List.of(CELEBRITY)),
                edges(crowd.subList(0, Math.max(1, fans / 10)), CHECKED.subList(4, 5)))
            .flatMap(edges -> edges)
            .toList());
    for (int i = 0; i < 14; i++) {
      String token = tokenOf(known.get(i % known.size()));
      String text = SAYINGS.get(i);
      String key = "sample-" + i;
      byte[] image = i % 6 == 0 ? Landscapes.draw(i) : null;
      Client.insist(() ->
          image == null
              ? client.post(token, "/posts", "text", text, "key", key)
              : client.upload(token, text, key, image));
    }
  }

  /**
   * Returns whether an earlier start has loaded the follows, which come before the posts. A visitor
   * may have changed them since. Even a deleted post keeps its row.
   */
  private boolean hasSamplePosts() {
    String query = "SELECT id FROM posts WHERE author = ? AND request = 'sample-0'";
    return Startup.await(
        "the shards", () -> !shards.get().query(query, row -> true, PEOPLE.getFirst()).isEmpty());
  }

  /**
   * Adds the users of the benchmark: 1,000 readers, each of whom follows 20 of 200 writers and the
   * celebrity, and 1,000 other followers of one columnist. Returns a line with name and token for
   * each user that the benchmark needs.
   */
  List<String> loadAudience() {
    List<String> readers = numbered("reader-", 1_000);
    List<String> writers = numbered("writer-", 200);
    List<String> subscribers = numbered("subscriber-", 1_000);
    List<String> all =
        Stream.of(readers, writers, subscribers, List.of("the-columnist"))
            .flatMap(List::stream)
            .toList();
    addUsers(all, "");
    List<Edge> edges = new ArrayList<>();
    for (int reader = 0; reader < readers.size(); reader++) {
      List<String> shuffled = new ArrayList<>(writers);
      Collections.shuffle(shuffled, new Random(reader));
      edges(List.of(readers.get(reader)), shuffled.subList(0, 20)).forEach(edges::add);
    }
    edges(readers, List.of(CELEBRITY)).forEach(edges::add);
    edges(subscribers, List.of("the-columnist")).forEach(edges::add);
    follow(edges);
    return Stream.concat(all.stream(), Stream.of(CELEBRITY))
        .map(user -> user + " " + tokenOf(user))
        .toList();
  }

  private static Stream<Edge> edges(List<String> followers, List<String> followees) {
    return followers.stream()
        .flatMap(from ->
            followees.stream().filter(to -> !to.equals(from)).map(to -> new Edge(from, to)));
  }

  void addUsers(List<String> names, String password) {
    insert("users (name, password)", names, name -> name, name -> password);
  }

  void follow(List<Edge> edges) {
    insert("following", edges, Edge::follower, Edge::followee);
    insert("followers", edges, Edge::followee, Edge::follower);
    String count =
        "UPDATE users SET followers = (SELECT count(*) FROM followers WHERE followee = name) WHERE name = ?";
    edges.stream().map(Edge::followee).distinct().forEach(user -> update(user, count, user));
  }

  /**
   * Inserts rows of two columns, of which the first is the shard key. A transaction for each of
   * 100,000 users would take minutes, so the rows of a shard share one transaction. This is safe
   * for inserts, because the database rejects a row that belongs elsewhere.
   */
  private <T> void insert(
      String table, List<T> rows, Function<T, String> first, Function<T, String> second) {
    String insert = "INSERT INTO " + table + " SELECT * FROM unnest(?, ?) ON CONFLICT DO NOTHING";
    Function<T, String> shardOf =
        row -> Startup.await("the shards", () -> shards.get().shardOf(first.apply(row)));
    for (List<T> ofShard : rows.stream().collect(Collectors.groupingBy(shardOf)).values()) {
      List<String> keys = ofShard.stream().map(first).toList();
      update(keys.get(0), insert, keys, ofShard.stream().map(second).toList());
      update(keys.get(0), "ANALYZE " + table);
    }
  }

  private void update(String user, String sql, Object... parameters) {
    Startup.await(
        "the shard of " + user,
        () ->
            shards
                .get()
                .inTransaction(user, transaction -> transaction.sql().update(sql, parameters)));
  }
}
