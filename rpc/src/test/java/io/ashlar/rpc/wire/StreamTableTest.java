package io.ashlar.rpc.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.random.Weight;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;

/** The table of calls, compared with a map. */
@Tag("generated")
class StreamTableTest {
  private enum Step {
    @Weight(5)
    PUT,
    @Weight(4)
    REMOVE,
    DRAIN_SOMETIMES
  }

  @Seeds(20)
  void agreesWithAMap(SeededRandom random) {
    StreamTable<Integer> table = new StreamTable<>();
    Map<Integer, Integer> model = new HashMap<>();
    int next = random.nextInt(1_000_000);
    for (int i = 0; i < 5_000; i++) {
      Step action = Choices.sample(random, Step.class);
      if (action == Step.PUT && model.size() < 200) {
        next += 1 + random.nextInt(3) * 64;
        table.put(next, i);
        model.put(next, i);
      } else if (action != Step.DRAIN_SOMETIMES) {
        int stream = next - random.nextInt(400);
        assertThat(table.get(stream)).isEqualTo(model.get(stream));
        assertThat(table.remove(stream)).isEqualTo(model.remove(stream));
      } else if (random.nextInt(50) == 0) {
        while (!model.isEmpty()) {
          assertThat(model.values().remove(table.removeAny())).isTrue();
        }
        assertThat(table.removeAny()).isNull();
      }
      assertThat(table.size()).isEqualTo(model.size());
    }
    model.forEach((stream, call) -> assertThat(table.get(stream)).isEqualTo(call));
  }
}
