package io.ashlar.coordination.paxos;

import io.ashlar.testkit.simulation.SimulatedNode;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** What a protocol needs of its simulated node: messages, timers and randomness. */
record Node(int id, SimulatedNode simulated, Audit audit) {
  static final int COUNT = 3;
  static final int MAJORITY = COUNT / 2 + 1;

  static String name(int id) {
    return Integer.toString(id);
  }

  void onMessage(BiConsumer<Integer, Message> handler) {
    simulated.onMessage(
        (from, bytes) -> handler.accept(Integer.valueOf(from), Message.decode(bytes)));
  }

  void send(int to, Message message) {
    audit.messages += to == id ? 0 : 1;
    simulated.send(name(to), message.encode());
  }

  /** Also sends to this node, which is an acceptor like any other. */
  void broadcast(Message message) {
    for (int to = 0; to < COUNT; to++) {
      send(to, message);
    }
  }

  void after(long millis, Runnable task) {
    // Unlike a scheduled task, an executed one does not keep its exception in a future.
    simulated
        .executor()
        .schedule(() -> simulated.executor().execute(task), millis, TimeUnit.MILLISECONDS);
  }

  int random(int bound) {
    return simulated.random().nextInt(bound);
  }
}
