package io.ashlar.raft.map;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.raft.client.SelectivePoll;
import io.ashlar.raft.wire.Fields;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A command wakes the polls that it concerns, and no others. */
class IdlePollsTest {
  private final MapStateMachine map = new MapStateMachine();
  private final List<String> woken = new ArrayList<>();
  private long index;

  private void put(int valueBytes, String... keys) {
    Transaction transaction = Transaction.when();
    for (String key : keys) {
      transaction = transaction.then(Operation.put(key, new byte[valueBytes]));
    }
    map.apply(++index, transaction.encode());
  }

  private long apply(MapFormat.Command command, long first, long second) {
    return MapFormat.number(map.apply(++index, MapFormat.encode(command, "door", first, second)));
  }

  private SelectivePoll subscribe(String label, byte[] query) {
    SelectivePoll poll = (SelectivePoll) map.poll(query);
    assertThat(poll.get()).isNull();
    poll.subscribe(() -> woken.add(label));
    return poll;
  }

  private SelectivePoll watch(String prefix) {
    return subscribe(prefix, MapFormat.encode(MapFormat.Query.WATCH, prefix, index, 1 << 20));
  }

  private static String word(SeededRandom random) {
    return random
        .ints(random.nextInt(6), 0, 3)
        .mapToObj(Integer::toString)
        .collect(Collectors.joining());
  }

  @Seeds(3)
  @Tag("generated")
  void writeWakesExactlyTheWatchesOfItsPrefixes(SeededRandom random) {
    List<String> prefixes = new ArrayList<>();
    List<SelectivePoll> polls = new ArrayList<>();
    for (int step = 0; step < 300; step++) {
      if (polls.isEmpty() || random.nextInt(3) > 0) {
        prefixes.add(word(random));
        polls.add(watch(prefixes.get(prefixes.size() - 1)));
      } else {
        int position = random.nextInt(polls.size());
        prefixes.remove(position);
        polls.remove(position).unsubscribe();
      }
      String key = word(random);
      woken.clear();

      put(1, key);

      assertThat(woken)
          .containsExactlyInAnyOrderElementsOf(prefixes.stream().filter(key::startsWith).toList());
      for (int position = 0; position < polls.size(); position++) {
        byte[] response = polls.get(position).get();
        assertThat(response != null).isEqualTo(key.startsWith(prefixes.get(position)));
        if (response != null) {
          assertThat(changesIn(response)).containsExactly(key);
          polls.set(position, watch(prefixes.get(position))).unsubscribe();
        }
      }
    }
  }

  @Test
  void idleWatchGetsItsPartOfATransactionThatBeginsWithAnotherKey() {
    SelectivePoll poll = watch("mine");
    put(1, "other");
    assertThat(poll.get()).isNull();

    put(1, "other", "mine");

    assertThat(changesIn(poll.get())).containsExactly("mine");
  }

  @Test
  void manyChangesWakeAWatchOnlyAFewTimesAndAllArrive() {
    SelectivePoll poll = watch("mine");
    String[] keys = IntStream.range(0, 50).mapToObj(i -> "mine" + i).toArray(String[]::new);
    put(1, "other");

    put(1, keys);

    assertThat(woken).hasSizeLessThan(20);
    assertThat(changesIn(poll.get())).containsExactly(keys);
  }

  @Test
  void idleWatchReportsItsProgressLongBeforeTheHistoryEnds() {
    SelectivePoll poll = watch("mine");
    assertThat(poll.progress()).isNull();

    while (woken.isEmpty()) {
      put(100_000, "other");
    }

    assertThat(index).isBetween(10L, 12L);
    assertThat(changesIn(poll.get())).isEmpty();
  }

  @Test
  void watchFromAnOldRevisionSkipsLargeValuesOfOtherKeysInOneResponse() {
    put(1, "other");
    long old = index;
    IntStream.range(0, 100).forEach(i -> put(100_000, "other" + i));
    put(1, "mine");

    byte[] response = map.poll(MapFormat.encode(MapFormat.Query.WATCH, "mine", old, 1 << 20)).get();

    assertThat(changesIn(response)).containsExactly("mine");
  }

  @Test
  void watchFromAnOldRevisionReadsManyChangesInSeveralResponses() {
    put(1, "other");
    long cursor = index;
    IntStream.range(0, 40_000).forEach(i -> put(1, "other" + i));

    int responses = 0;
    for (; cursor < index; responses++) {
      byte[] query = MapFormat.encode(MapFormat.Query.WATCH, "mine", cursor, 1 << 20);
      ByteInput in = Fields.input(map.poll(query).get());
      assertThat(in.readByte()).isEqualTo(ChangeHistory.CHANGES);
      cursor = in.readVarint();
    }

    assertThat(responses).isEqualTo(3);
  }

  @Test
  void newEpochEndsAnIdleWatch() {
    SelectivePoll poll = watch("mine");

    map.beginEpoch(1_000);

    assertThat(woken).containsExactly("mine");
    assertThat(poll.get()).containsExactly(ChangeHistory.LAGGED);
  }

  private List<String> changesIn(byte[] response) {
    ByteInput in = Fields.input(response);
    assertThat(in.readByte()).isEqualTo(ChangeHistory.CHANGES);
    assertThat(in.readVarint()).as("the cursor").isEqualTo(index);
    return Fields.readAll(
        in, () -> new WatchEvent(KeyValue.read(in), in.readByte() != 0).entry().key());
  }

  @Test
  void unlockWakesOnlyTheNextHolderAndAWithdrawnRequest() {
    long lease = apply(MapFormat.Command.GRANT, 60_000, 0);
    apply(MapFormat.Command.LOCK, lease, 0);
    for (int request = 1; request <= 100; request++) {
      apply(MapFormat.Command.LOCK, lease, request);
      subscribe("" + request, MapFormat.encode(MapFormat.Query.TOKEN, "door", lease, request));
    }

    put(1, "key");
    apply(MapFormat.Command.UNLOCK, lease, 0);
    apply(MapFormat.Command.UNLOCK, lease, 50);

    assertThat(woken).containsExactly("1", "50");
  }
}
