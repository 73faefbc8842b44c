package io.ashlar.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.testkit.history.HistoryRecorder;
import io.ashlar.testkit.history.LinearizabilityChecker;
import io.ashlar.testkit.history.NotLinearizableError;
import io.ashlar.testkit.history.RegisterModel;
import io.ashlar.testkit.history.RegisterModel.Input;
import io.ashlar.testkit.history.RegisterModel.Read;
import io.ashlar.testkit.history.RegisterModel.Write;
import io.ashlar.testkit.history.Reply;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Tests a replication protocol by checking the history of its clients for linearizability. A
 * primary copies a register to a replica asynchronously, and the simulation shows why clients must
 * not read from that replica.
 */
class ReplicationExampleTest {
  private static final Duration RUN_TIME = Duration.ofSeconds(10);

  enum Type {
    READ,
    WRITE,
    REPLICATE,
    VALUE,
    DONE,
    REJECTED
  }

  record Message(Type type, int requestNumber, int value) {
    static Message decode(byte[] bytes) {
      ByteBuffer buffer = ByteBuffer.wrap(bytes);
      return new Message(Type.values()[buffer.getInt()], buffer.getInt(), buffer.getInt());
    }

    byte[] encode() {
      return ByteBuffer.allocate(3 * Integer.BYTES)
          .putInt(type.ordinal())
          .putInt(requestNumber)
          .putInt(value)
          .array();
    }
  }

  /** Holds one copy of the register, and rejects the types of requests that it does not serve. */
  static final class Server implements NodeProgram {
    private final Set<Type> served;
    private int value;

    Server(Type... served) {
      this.served = Set.of(served);
    }

    @Override
    public void start(SimulatedNode node) {
      node.onMessage((from, bytes) -> {
        Message message = Message.decode(bytes);
        if (message.type() == Type.REPLICATE) {
          value = message.value();
        } else {
          Type outcome = execute(node, message);
          node.send(from, new Message(outcome, message.requestNumber(), value).encode());
        }
      });
    }

    private Type execute(SimulatedNode node, Message request) {
      if (!served.contains(request.type())) {
        return Type.REJECTED;
      }
      if (request.type() == Type.READ) {
        return Type.VALUE;
      }
      value = request.value();
      node.send("replica", new Message(Type.REPLICATE, 0, value).encode());
      return Type.DONE;
    }
  }

  /** Translates between the model's operations and the protocol's messages. */
  static final class ClientProtocol
      implements RecordingClient.Protocol<Input<Integer>, Reply<Integer>> {
    @Override
    public byte[] request(int number, Input<Integer> input) {
      return input instanceof Write<Integer> write
          ? new Message(Type.WRITE, number, write.value()).encode()
          : new Message(Type.READ, number, 0).encode();
    }

    @Override
    public RecordingClient.Response<Reply<Integer>> response(byte[] bytes) {
      Message message = Message.decode(bytes);
      Reply<Integer> reply =
          switch (message.type()) {
            case VALUE -> Reply.value(message.value());
            case DONE -> Reply.done();
            default -> null; // The client tries the other server.
          };
      return new RecordingClient.Response<>(message.requestNumber(), reply);
    }
  }

  private static void staysLinearizable(Simulation simulation, Server replica) {
    simulation.addNode("primary", new Server(Type.READ, Type.WRITE));
    simulation.addNode("replica", replica);
    HistoryRecorder<Input<Integer>, Reply<Integer>> recorder = new HistoryRecorder<>();
    for (String client : List.of("ann", "bob")) {
      simulation.addNode(
          client,
          RecordingClient.of(
              recorder,
              List.of("primary", "replica"),
              new ClientProtocol(),
              random -> random.nextBoolean() ? new Read<>() : new Write<>(random.nextInt())));
    }
    Swarm faults =
        Swarm.draw(simulation.random("swarm"), EnumSet.of(FaultKind.LOSS, FaultKind.PARTITION));
    simulation.faults().unleash(faults, RUN_TIME);

    simulation.runFor(RUN_TIME);

    LinearizabilityChecker.ofDefaults(new RegisterModel<>(0))
        .assertLinearizable(recorder.history());
  }

  @Test
  void readsFromThePrimaryAreLinearizable() {
    SimulationCheck.of(simulation -> staysLinearizable(simulation, new Server())).sweep(1, 10);
  }

  @Test
  void simulationFindsAStaleReadFromTheReplica() {
    SimulationCheck check =
        SimulationCheck.of(simulation -> staysLinearizable(simulation, new Server(Type.READ)));

    assertThatThrownBy(() -> check.sweep(1, 10))
        .isInstanceOf(SimulationFailedError.class)
        .hasCauseInstanceOf(NotLinearizableError.class);
  }
}
