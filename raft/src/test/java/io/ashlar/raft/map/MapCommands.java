package io.ashlar.raft.map;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.raft.StateMachine;
import io.ashlar.testkit.history.KeyValueModel.Append;
import io.ashlar.testkit.history.KeyValueModel.CompareAndSet;
import io.ashlar.testkit.history.KeyValueModel.Input;
import io.ashlar.testkit.history.KeyValueModel.Put;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** The commands and results of the map, for simulated clients in other packages. */
public final class MapCommands {
  private MapCommands() {}

  /** Returns the command that opens a session. */
  public static byte[] open() {
    return Command.open().encode();
  }

  /** Returns the command that lets replicated time pass. */
  public static byte[] tick(long millis) {
    return Command.tick(millis).encode();
  }

  /** Returns the command for a change of the map. */
  public static byte[] change(Input input, long session, long sequence) {
    Command.Operation operation = Command.Operation.DELETE;
    String value = "";
    String expected = "";
    if (input instanceof Put put) {
      operation = Command.Operation.PUT;
      value = put.value();
    } else if (input instanceof Append append) {
      operation = Command.Operation.APPEND;
      value = append.suffix();
    } else if (input instanceof CompareAndSet change) {
      operation = Command.Operation.COMPARE_AND_SET;
      value = change.replacement();
      expected = change.expected();
    }
    return new Command(
            operation, session, sequence, sequence, input.key(), bytes(value), bytes(expected))
        .encode();
  }

  /** The model has no difference between no value and an empty one. */
  private static byte @Nullable [] bytes(String value) {
    return value.isEmpty() ? null : value.getBytes(UTF_8);
  }

  /** Returns the number in a result, or nothing if the command was not executed. */
  public static OptionalLong number(byte[] result) {
    Result decoded = Result.decode(result);
    return decoded.status() == Result.Status.DONE
        ? OptionalLong.of(decoded.number())
        : OptionalLong.empty();
  }

  /** Returns a value, empty if there is none. */
  public static String get(StateMachine store, String key) {
    byte[] value = ((MapStateMachine) store).get(key);
    return value == null ? "" : new String(value, UTF_8);
  }
}
