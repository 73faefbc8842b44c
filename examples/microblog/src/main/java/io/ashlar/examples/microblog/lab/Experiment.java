package io.ashlar.examples.microblog.lab;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The buttons of the control room. */
enum Experiment {
  KILL(
      "Kill",
      "raft, loadbalancer",
      "If it was the leader, raft elects another one, which takes over the periodic jobs."
          + " The proxy retries reads on another instance, so only writes in flight can fail."),
  SUSPEND(
      "Suspend",
      "loadbalancer, coordination",
      "The process keeps its connections and responds to nothing, as in a long garbage collection."
          + " The proxy's health checks eject it, and its lease in the registry of coordination expires."),
  CUT(
      "Cut a link of",
      "network, distributed-kv",
      "Two instances no longer reach each other, and the heartbeats of network reveal that."
          + " Both still reach a majority, so distributed-kv keeps reading and writing timelines."),
  WIPE(
      "Wipe the disk of",
      "distributed-kv, raft",
      "The instance returns without its timelines, images, sessions and Raft log."
          + " distributed-kv and raft copy them from the others, and count it for no quorum until then."),
  DATABASE(
      "Stop a database",
      "sharding, resilience, cache",
      "The users of that shard cannot write, and a breaker of resilience rejects their requests quickly."
          + " Feeds are served from the cache, and pages with missing posts say so."),
  BROKER(
      "Stop Kafka",
      "messaging",
      "Posts are still acknowledged, because each commits with its row in the outbox of messaging."
          + " The queue lag grows, and followers get the posts when the broker returns."),
  ADD(
      "Add a node",
      "distributed-kv, coordination",
      "A further instance joins the Raft group, and distributed-kv moves its share of the partitions."
          + " It registers with coordination, and the proxy sends it requests without a reload."),
  REMOVE(
      "Remove a node",
      "distributed-kv, raft",
      "The newest instance hands its partitions to the others, stops, and leaves the Raft group."
          + " If there are only three instances, a fourth is added first."),
  SHARD(
      "Add a database shard",
      "sharding, messaging",
      "A third of the users move to a third database while they post. The first time, all instances restart to learn its address."
          + " Later, the shard is emptied first."),
  MIGRATE(
      "Migrate the schema",
      "sharding",
      "A column is added, filled and dropped again. Each step commits on all shards or on none."),
  RESTART(
      "Restart all in turn",
      "raft, loadbalancer",
      "Each instance leaves the registry and stops gracefully. The next one waits until it has caught up."),
  CHAOS(
      "Chaos",
      "all modules",
      "A random fault strikes in the middle of a random maintenance operation."
          + " Afterward, the checker verifies the new posts, and old data that was written only once."),
  CELEBRITY(
      "Let the celebrity post",
      "raft, cache",
      "Above the threshold, the post costs one write in raft, and all readers share one query in the cache."
          + " With \"always push\" it costs a write for each follower, and the posts in its partition of the queue wait behind it.");

  /** The faults that concern only the application's own processes. */
  static final List<Experiment> OF_INSTANCES = List.of(KILL, SUSPEND, CUT, WIPE);

  static final List<Experiment> FAULTS = List.of(KILL, SUSPEND, CUT, WIPE, DATABASE, BROKER);
  static final List<Experiment> OPERATIONS = List.of(ADD, REMOVE, SHARD, MIGRATE, RESTART);

  final String title;
  final String modules;
  final String expectation;

  Experiment(String title, String modules, String expectation) {
    this.title = title;
    this.modules = modules;
    this.expectation = expectation;
  }

  String id() {
    return name().toLowerCase(Locale.ROOT);
  }

  static Experiment parse(String id) {
    return parse(id, List.of(values()));
  }

  /** Parses {@code all}, or ids that are separated by commas. */
  static List<Experiment> parseSeveral(String ids, List<Experiment> choices) {
    return ids.equals("all")
        ? choices
        : Stream.of(ids.split(",", -1)).map(id -> parse(id, choices)).toList();
  }

  private static Experiment parse(String id, List<Experiment> choices) {
    List<String> ids = choices.stream().map(Experiment::id).toList();
    if (!ids.contains(id)) {
      throw new IllegalArgumentException(id + " is none of " + ids);
    }
    return choices.get(ids.indexOf(id));
  }
}
