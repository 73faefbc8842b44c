package io.ashlar.examples.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each structure compared with a collection of the JDK. */
class StructuresTest {
  @Seeds(value = 20, quick = 2)
  void dictAgreesWithAHashMapWhileItGrowsAndShrinks(SeededRandom random) {
    Dict<Integer> dict = new Dict<>();
    Map<String, Integer> model = new HashMap<>();
    int stepsWhileRehashing = 0;
    for (int step = 0; step < 8_000; step++) {
      String key = "key" + random.nextInt(500);
      boolean grows = step / 2_000 % 2 == 0;
      if (random.nextInt(100) < (grows ? 90 : 1)) {
        assertThat(dict.put(Text.bytes(key), step)).isEqualTo(model.put(key, step));
      } else {
        assertThat(dict.remove(Text.bytes(key))).isEqualTo(model.remove(key));
      }
      if (dict.isRehashing() && stepsWhileRehashing++ % 10 == 0) {
        Map<String, Integer> visited = new HashMap<>();
        dict.forEach((bytes, value) -> assertThat(visited.put(Text.of(bytes), value)).isNull());
        assertThat(visited).isEqualTo(model);
      }
    }
    assertThat(stepsWhileRehashing).as("a resize is spread over many steps").isGreaterThan(200);
    assertThat(dict.bucketCount()).isLessThan(512);
  }

  @Seeds(value = 20, quick = 2)
  void skipListAgreesWithASortedSet(SeededRandom random) {
    SkipList list = new SkipList();
    TreeSet<Integer> model = new TreeSet<>();
    for (int step = 0; step < 2_000; step++) {
      int number = random.nextInt(100, 1_000);
      byte[] member = Text.bytes(number);
      int score = number / 10;
      if (model.add(number)) {
        list.insert(member, score);
      } else {
        model.remove(number);
        list.remove(member, score);
      }
      int rank = list.count(SkipList.before(member, score));
      List<Integer> next = new ArrayList<>();
      list.forEach(
          rank,
          Math.min(rank + 3, model.size()),
          (bytes, unused) -> next.add((int) Text.toLong(bytes)));

      assertThat(rank).isEqualTo(model.headSet(number).size());
      assertThat(next).isEqualTo(model.tailSet(number).stream().limit(3).toList());
    }
  }

  @Test
  void stringDoublesItsCapacityUpToOneMebibyte() {
    DynamicString string = new DynamicString(new byte[0]);
    Set<Long> capacities = new HashSet<>();

    for (int i = 0; i < 40_000; i++) {
      string.append(new byte[100]);
      capacities.add(string.bytes());
    }

    assertThat(capacities).hasSizeLessThan(20);
    assertThat(string.bytes() - string.length()).isLessThanOrEqualTo(1 << 20);
  }

  @Test
  void smallHashCostsOneByteForEachString() {
    Hash hash = new Hash();
    for (int field = 100; field < 100 + Listpack.MAX_PAIRS; field++) {
      hash.put(Text.bytes(field), Text.bytes("value"));
    }
    assertThat(hash.bytes()).isEqualTo(128 * (1 + 3 + 1 + 5));

    hash.put(Text.bytes("one more"), Text.bytes("value"));

    assertThat(hash.encoding()).isEqualTo("hashtable");
    assertThat(hash.size()).isEqualTo(129);
  }

  @Test
  void parserAcceptsACommandOneByteAtATime() {
    byte[] request = Text.bytes("*2\r\n$4\r\nECHO\r\n$0\r\n\r\nPING\r\n");
    RequestParser parser = new RequestParser();
    ByteBuffer in = ByteBuffer.wrap(request);
    List<List<String>> commands = new ArrayList<>();

    for (int limit = 1; limit <= request.length; limit++) {
      byte[][] command = parser.next(in.limit(limit));
      if (command != null) {
        commands.add(Stream.of(command).map(Text::of).toList());
      }
    }

    assertThat(commands).containsExactly(List.of("ECHO", ""), List.of("PING"));
  }
}
