package io.ashlar.examples.course.homework;

import io.ashlar.testkit.history.HistoryRecorder;
import io.ashlar.testkit.history.HistoryRecorder.Call;
import io.ashlar.testkit.history.KeyValueModel;
import io.ashlar.testkit.history.KeyValueModel.Get;
import io.ashlar.testkit.history.KeyValueModel.Input;
import io.ashlar.testkit.history.KeyValueModel.Put;
import io.ashlar.testkit.history.LinearizabilityChecker;
import io.ashlar.testkit.history.Reply;
import io.ashlar.testkit.history.Verdict;
import java.util.HashMap;
import java.util.Map;

/**
 * The clients of the key-value store that the cluster replicates. Reads go through the log too. A
 * client gets its response from the first member that applies its command.
 */
final class RaftClients {
  private final HistoryRecorder<Input, Reply<String>> recorder = new HistoryRecorder<>();
  private final Map<String, Input> operations = new HashMap<>();
  private final Map<String, Call<Input, Reply<String>>> pending = new HashMap<>();

  /** Proposes to write a new value, and returns the command. */
  String put(RaftHost host, String key) {
    return propose(host, new Put(key, "v" + (operations.size() + 1)));
  }

  void get(RaftHost host, String key) {
    propose(host, new Get(key));
  }

  private String propose(RaftHost host, Input operation) {
    String command = "#" + (operations.size() + 1) + " " + operation;
    operations.put(command, operation);
    pending.put(command, recorder.invoke(recorder.newProcess(), operation));
    host.propose(command);
    return command;
  }

  /** Executes a command on a state machine. It ignores other commands, such as a leader's no-op. */
  void execute(String command, Map<String, String> stateMachine) {
    Input operation = operations.get(command);
    if (operation == null) {
      return;
    }
    String value = stateMachine.getOrDefault(operation.key(), "");
    stateMachine.put(operation.key(), operation.next(value));
    Call<Input, Reply<String>> call = pending.remove(command);
    if (call != null) {
      call.ok(operation.reply(value));
    }
  }

  /** Checks all responses at the end of a run, when the pending commands have had no effect. */
  void checkLinearizable() {
    pending.values().forEach(Call::fail);
    var verdict = LinearizabilityChecker.ofDefaults(new KeyValueModel()).check(recorder.history());
    if (verdict.kind() != Verdict.Kind.LINEARIZABLE) {
      throw new RaftViolation(
          "Linearizability (section 8)",
          "no order of the operations explains the responses",
          "A snapshot must contain the state after exactly its entries.\n" + verdict);
    }
  }
}
