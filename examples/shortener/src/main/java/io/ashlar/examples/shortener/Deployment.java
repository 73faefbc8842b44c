package io.ashlar.examples.shortener;

import io.ashlar.examples.launcher.Launcher;
import io.ashlar.examples.launcher.Node;
import io.ashlar.examples.launcher.Settings;
import io.ashlar.kv.KvClient;
import io.ashlar.network.Cluster;
import io.ashlar.raft.RaftClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Three instances and their proxy on this machine. */
final class Deployment implements Node {
  /** The proxy, and two for each of nine instances. */
  static final int PORTS = 20;

  private static final String FOUNDERS = "n1,n2,n3";

  private final Launcher launcher;
  private final Settings settings;
  private final int port;
  private final Path membersFile;
  private final List<String> names;
  private final Gateway gateway;

  Deployment(Launcher launcher, Settings given) throws IOException {
    this.launcher = launcher;
    port = given.freePorts(8100, PORTS);
    settings = given.with("PUBLIC_URL", url()).with("FOUNDERS", FOUNDERS);
    membersFile = launcher.directory().resolve("members");
    String saved = Files.exists(membersFile) ? Files.readString(membersFile) : FOUNDERS;
    names = new ArrayList<>(List.of(saved.split(",")));
    names.forEach(name -> start(name, members()));
    launcher.awaitReady();
    gateway = new Gateway(settings.with("PORT", port).with("MEMBERS", members()));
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

  /** Starts a new instance in place of another one, and returns its name. */
  String replace(String old) throws IOException {
    int next = number(names.get(names.size() - 1)) + 1;
    if (!names.contains(old)) {
      throw new IllegalArgumentException(old + " is none of the instances " + names);
    } else if (next > 9) {
      throw new IllegalStateException("the ports suffice for nine instances; start again");
    }
    String name = "n" + next;
    start(name, members() + "," + member(name));
    replace(settings.with("MEMBERS", members()), old, member(name));
    launcher.awaitReady();
    launcher.kill(old);
    names.remove(old);
    names.add(name);
    Files.writeString(membersFile, String.join(",", names));
    return name;
  }

  /** Exchanges a member of the Raft group and of the store, and waits until its data has moved. */
  static void replace(Settings settings, String old, String member) {
    Cluster cluster = Cluster.ofClient(settings.text("MEMBERS"));
    try (RaftClient group = RaftClient.builder(cluster).timeout(settings.timeout()).build();
        KvClient store = KvClient.builder(cluster).timeout(settings.timeout()).build()) {
      group.replace(old, member);
      store.replace(old, member);
    }
  }

  private String members() {
    return names.stream().map(this::member).collect(Collectors.joining(","));
  }

  private String member(String name) {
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
