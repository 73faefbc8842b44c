package io.ashlar.testkit.history;

import io.ashlar.testkit.history.KeyValueModel.Input;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/** The specification behind {@link KeyValueModel#ofSeveralKeys}. A state has no empty values. */
final class SeveralKeysModel
    implements Model<Map<String, String>, List<Input>, List<Reply<String>>> {
  private final Function<String, Object> group;

  SeveralKeysModel(Function<String, Object> group) {
    this.group = group;
  }

  @Override
  public Map<String, String> initialState() {
    return Map.of();
  }

  @Override
  public Map<String, String> next(Map<String, String> state, List<Input> inputs) {
    Map<String, String> after = new TreeMap<>(state);
    return replies(after, inputs).contains(Reply.<String>rejected()) ? state : after;
  }

  @Override
  public List<Reply<String>> output(Map<String, String> state, List<Input> inputs) {
    return replies(new TreeMap<>(state), inputs);
  }

  private static List<Reply<String>> replies(Map<String, String> values, List<Input> inputs) {
    List<Reply<String>> replies = new ArrayList<>();
    for (Input input : inputs) {
      String before = values.getOrDefault(input.key(), "");
      replies.add(input.reply(before));
      String after = input.next(before);
      if (after.isEmpty()) {
        values.remove(input.key());
      } else {
        values.put(input.key(), after);
      }
    }
    return replies;
  }

  @Override
  public boolean isRead(List<Input> inputs, List<Reply<String>> outputs) {
    return outputs.contains(Reply.<String>rejected())
        || inputs.stream().allMatch(KeyValueModel.Get.class::isInstance);
  }

  @Override
  public long stateBytes(Map<String, String> state) {
    return state.entrySet().stream()
        .mapToLong(entry -> 64L + entry.getKey().length() + entry.getValue().length())
        .sum();
  }

  @Override
  public Object partition(List<Input> inputs) {
    if (inputs.isEmpty()) {
      throw new IllegalArgumentException("inputs=[], must have at least one");
    }
    Object first = group.apply(inputs.get(0).key());
    for (Input input : inputs) {
      if (!group.apply(input.key()).equals(first)) {
        throw new IllegalArgumentException(inputs + " uses keys of several groups");
      }
    }
    return first;
  }
}
