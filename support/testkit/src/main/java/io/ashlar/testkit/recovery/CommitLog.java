package io.ashlar.testkit.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.testkit.random.SeededRandom;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The commits of a test and the state after each. A commit also stores its number, so that a
 * recovered store says which prefix it holds.
 */
final class CommitLog {
  private static final byte[] COMMIT_NUMBER_KEY = {0};
  private static final int KEYS = 60;
  private static final int MAX_VALUE_BYTES = 100;

  private final SeededRandom random;
  private final TreeMap<byte[], byte[]> state = new TreeMap<>(Arrays::compareUnsigned);

  /** The entries after each number of commits, as text. */
  private final List<Map<String, String>> states = new ArrayList<>();

  /** The changes of the last commit. */
  private final List<Change> changes = new ArrayList<>();

  private int acknowledged;

  private interface Change {
    void applyTo(DurableStore store) throws IOException;
  }

  CommitLog(SeededRandom random) {
    this.random = random;
    states.add(Map.of());
  }

  /** Makes the changes of the next commit, which the caller then commits. */
  void next(DurableStore store) throws IOException {
    changes.clear();
    put(COMMIT_NUMBER_KEY, ByteBuffer.allocate(Integer.BYTES).putInt(states.size()).array());
    for (int i = random.nextInt(4); i >= 0; i--) {
      byte[] key = {1, (byte) random.nextInt(KEYS)};
      if (random.nextInt(4) == 0) {
        changes.add(target -> target.delete(key));
        state.remove(key);
      } else {
        byte[] value = new byte[random.nextInt(MAX_VALUE_BYTES)];
        random.nextBytes(value);
        put(key, value);
      }
    }
    states.add(text(state.entrySet()));
    applyLast(store);
  }

  private void put(byte[] key, byte[] value) {
    changes.add(target -> target.put(key, value));
    state.put(key, value);
  }

  /** Makes the changes of the last commit. They are idempotent, so a caller may retry them. */
  void applyLast(DurableStore store) throws IOException {
    for (Change change : changes) {
      change.applyTo(store);
    }
  }

  /** Notes that the last commit was acknowledged as durable. */
  void acknowledge() {
    acknowledged = states.size() - 1;
  }

  /** Returns the entries after the last commit. */
  Map<String, String> last() {
    return states.getLast();
  }

  /** Checks that a store holds a prefix of the commits with all acknowledged ones. */
  void check(Map<String, String> found, String when) {
    String number = found.get(Arrays.toString(COMMIT_NUMBER_KEY));
    int commits = 0;
    while (number != null
        && !number.equals(states.get(commits).get(Arrays.toString(COMMIT_NUMBER_KEY)))) {
      commits++;
      assertTrue(commits < states.size(), when + ": a commit that was never made");
    }
    assertTrue(
        commits >= acknowledged,
        when + ": " + commits + " commits found, " + acknowledged + " were acknowledged");
    assertEquals(states.get(commits), found, when + ": after commit " + commits);
  }

  /** Reads all entries of a store, in its order. */
  static Map<String, String> read(DurableStore store) throws IOException {
    return text(store.scan());
  }

  private static Map<String, String> text(Iterable<Map.Entry<byte[], byte[]>> entries) {
    Map<String, String> text = new LinkedHashMap<>();
    byte[] before = {};
    for (Map.Entry<byte[], byte[]> entry : entries) {
      assertTrue(
          Arrays.compareUnsigned(before, entry.getKey()) < 0, "the scan is not in ascending order");
      before = entry.getKey();
      text.put(Arrays.toString(entry.getKey()), Arrays.toString(entry.getValue()));
    }
    return text;
  }
}
