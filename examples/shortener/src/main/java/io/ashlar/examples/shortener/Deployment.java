package io.ashlar.examples.shortener;

import io.ashlar.examples.launcher.Launcher;
import io.ashlar.examples.launcher.Node;
import io.ashlar.examples.launcher.Settings;
import io.ashlar.examples.launcher.State;
import io.ashlar.examples.launcher.Waits;
import io.ashlar.kv.ClusterStatus;
import io.ashlar.kv.KvClient;
import io.ashlar.network.Cluster;
import io.ashlar.raft.GroupMember;
import io.ashlar.raft.RaftClient;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Three instances and their proxy on this machine. */
final class Deployment implements Node {
  /**
   * The size of the port range, which has one port for the proxy and two for each of nine
   * instances.
   */
  static final int PORTS = 20;

  private static final String FOUNDERS = "n1,n2,n3";

  private final Launcher launcher;
  private final Settings settings;
  private final int port;
  private final List<String> names = new ArrayList<>();
  private final Gateway gateway;

  Deployment(Launcher launcher, Settings given) throws IOException {
    this.launcher = launcher;
    port = given.freePorts(8100, PORTS);
    settings = given.with("PUBLIC_URL", url()).with("FOUNDERS", FOUNDERS);
    List<String> stored =
        IntStream.rangeClosed(1, 9)
            .mapToObj(n -> "n" + n)
            .filter(name -> Files.exists(launcher.directory().resolve(name)))
            .toList();
    names.addAll(stored.isEmpty() ? List.of(FOUNDERS.split(",")) : stored);
    for (String name : names) {
      Files.createDirectories(launcher.directory().resolve(name));
    }
    names.forEach(name -> start(name, members()));
    if (!stored.isEmpty()) {
      followGroup();
    }
    launcher.awaitReady();
    gateway = new Gateway(settings.with("PORT", port).with("MEMBERS", members()));
  }

  /**
   * Reads the current members from the Raft group. An earlier launcher may have ended in the middle
   * of a replacement, which leaves a surplus directory, and perhaps a store with the old members.
   */
  private void followGroup() {
    Cluster cluster = Cluster.ofClient(members());
    try (RaftClient group = RaftClient.connect(cluster);
        KvClient store = KvClient.connect(cluster)) {
      Waits.retry(
          "the group of " + names + " has three voters",
          () -> {
            List<String> voters =
                group.members().stream().map(GroupMember::name).distinct().sorted().toList();
            if (voters.size() != 3) {
              throw new IllegalStateException("a replacement is in progress among " + voters);
            }
            names.clear();
            names.addAll(voters);
          });
      names.stream()
          .filter(name -> !launcher.isAlive(name))
          .forEach(name -> start(name, members()));
      Waits.retry("the store has the members " + names, () -> completeReplacement(store));
    }
    launcher.names().stream().filter(name -> !names.contains(name)).forEach(launcher::remove);
  }

  private void completeReplacement(KvClient store) {
    ClusterStatus status = store.status();
    if (status.nodes().isEmpty() || status.isMoving()) {
      throw new IllegalStateException(status.toString());
    }
    for (ClusterStatus.Node node : status.nodes()) {
      if (!names.contains(node.name())) {
        store.replace(node.name(), member(Collections.max(names)));
      }
    }
  }

  String url() {
    return "http://localhost:" + port;
  }

  /** Returns the names of the instances, including those that are down. */
  List<String> names() {
    return List.copyOf(names);
  }

  /** Returns the address of an instance, which bypasses the proxy. */
  String urlOf(String name) {
    return "http://127.0.0.1:" + (port + number(name));
  }

  private void start(String name, String members) {
    launcher.start(
        name, Instance.class, settings.with("MEMBERS", members).with("PORT", port + number(name)));
  }

  /**
   * Starts an instance that is not a member yet, and waits until it listens. On a busy machine, the
   * start alone can exceed the time limit of a membership change.
   */
  void startNewcomer(String name) throws IOException {
    Files.createDirectories(launcher.directory().resolve(name));
    start(name, members() + "," + member(name));
    Waits.untilListening(name, port + PORTS / 2 + number(name));
  }

  /** Starts a new instance in place of another one, and returns its name. */
  String replace(String old) throws IOException {
    int next = number(names.get(names.size() - 1)) + 1;
    if (!names.contains(old)) {
      throw new IllegalArgumentException(old + " is none of the instances " + names);
    } else if (next > 9) {
      throw new IllegalStateException("the ports suffice for nine instances; start again");
    }
    String name = "n" + next;
    launcher.requireAlive(names.stream().filter(other -> !other.equals(old)).toList());
    startNewcomer(name);
    if (launcher.probe(old) == State.UP) {
      launcher.stop(old); // It stores its last clicks, which it can do only as a member.
    }
    replace(settings.with("MEMBERS", members()), old, member(name));
    launcher.awaitReady();
    launcher.remove(old);
    names.remove(old);
    names.add(name);

    return name;
  }

  /** Replaces a member of the Raft group and of the store, and waits until its data has moved. */
  static void replace(Settings settings, String old, String member) {
    Cluster cluster = Cluster.ofClient(settings.text("MEMBERS"));
    try (RaftClient group = RaftClient.builder(cluster).timeout(settings.timeout()).build();
        KvClient store = KvClient.builder(cluster).timeout(settings.timeout()).build()) {
      group.replace(old, member);
      store.replace(old, member);
    }
  }

  String members() {
    return names.stream().map(this::member).collect(Collectors.joining(","));
  }

  String member(String name) {
    return name + "=127.0.0.1:" + (port + PORTS / 2 + number(name));
  }

  private static int number(String name) {
    return Integer.parseInt(name.substring(1));
  }

  @Override
  public void close() {
    gateway.close();
  }
}
