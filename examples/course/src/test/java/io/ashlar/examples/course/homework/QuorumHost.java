package io.ashlar.examples.course.homework;

import io.ashlar.examples.course.homework.quorum.Host;
import io.ashlar.examples.course.homework.quorum.Message;
import io.ashlar.examples.course.homework.quorum.QuorumNode;
import io.ashlar.examples.course.homework.quorum.Version;
import io.ashlar.testkit.simulation.SimulatedNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs the learner's node on a simulated machine, and reports what it stores to the rules. */
final class QuorumHost implements Host {
  QuorumNode node;
  boolean isDown;

  /** How far this machine's clock is ahead of the true time. */
  int clockSkewMillis;

  private final String name;
  private final QuorumCluster cluster;
  private final Map<String, List<Version>> disk = new HashMap<>();
  private SimulatedNode machine;

  QuorumHost(String name, QuorumCluster cluster) {
    this.name = name;
    this.cluster = cluster;
  }

  void boot(SimulatedNode started) {
    machine = started;
    machine.onMessage((sender, bytes) -> receive(sender, cluster.decode(bytes)));
    cluster.guard(() -> node = new QuorumNode(this, cluster.settings));
  }

  private void receive(String sender, Message message) {
    if (!isDown) {
      cluster.journal.addDelivery(name, sender, message);
      cluster.guard(() -> node.receive(sender, message));
    }
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public void send(String receiver, Message message) {
    QuorumCluster.require(
        cluster.settings.nodes().contains(receiver) && message != null,
        name + " sent " + message + " to " + receiver + ". Send a message to the name of a node.");
    if (!isDown) {
      cluster.journal.addRequest(name, message);
      machine.send(receiver, cluster.encode(message));
    }
  }

  @Override
  public void schedule(int millis, Runnable task) {
    var unused =
        machine.executor().schedule(() -> cluster.guard(task), millis, TimeUnit.MILLISECONDS);
  }

  @Override
  public long nowMillis() {
    return cluster.millis() + clockSkewMillis;
  }

  @Override
  public List<Version> load(String key) {
    return disk.getOrDefault(key, List.of());
  }

  @Override
  public void store(String key, List<Version> versions) {
    List<Version> before = load(key);
    disk.put(key, List.copyOf(versions));
    cluster.rules.checkStored(this, key, before, versions);
  }

  /** Returns the stored values of a key, sorted. */
  List<String> values(String key) {
    return load(key).stream().map(Version::value).sorted().toList();
  }

  @Override
  public String toString() {
    return name;
  }
}
