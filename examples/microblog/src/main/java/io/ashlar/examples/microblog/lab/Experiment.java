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
  ADD(
      "Add a node",
      "distributed-kv, coordination",
      "A further instance joins the Raft group, and distributed-kv moves its share of the partitions."
          + " It registers with coordination, and the proxy sends it requests without a reload."),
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
  CELEBRITY(
      "Let the celebrity post",
      "raft, cache",
      "Above the threshold, the post costs one write in raft, and all readers share one query in the cache."
          + " With \"always push\" it costs a write for each follower, and other posts wait behind it.");

  /** The faults that concern only the application's own processes. */
  static final List<Experiment> OF_INSTANCES = List.of(KILL, SUSPEND, CUT, WIPE);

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
    return Stream.of(values())
        .filter(experiment -> experiment.id().equals(id))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                id
                    + " is none of the experiments "
                    + Stream.of(values()).map(Experiment::id).toList()));
  }
}
