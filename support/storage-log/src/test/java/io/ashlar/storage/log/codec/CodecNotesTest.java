package io.ashlar.storage.log.codec;

import static io.ashlar.storage.log.StorageCodec.bytes;
import static io.ashlar.storage.log.StorageCodec.doubles;
import static io.ashlar.storage.log.StorageCodec.longs;
import static io.ashlar.storage.log.StorageCodec.recordKeys;
import static io.ashlar.storage.log.StorageCodec.recordValues;
import static io.ashlar.storage.log.StorageCodec.strings;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.StorageCodec;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CodecNotesTest implements NotedEntries {
  record Payment(String from, String to) {}

  record Renamed(String payer, String payee) {}

  record Swapped(String payee, String payer) {}

  record User(String name) {}

  record UserWithPhone(String name, Optional<String> phone) {}

  private final CodecNotes notes = new CodecNotes();
  private final NavigableMap<byte[], byte[]> stored = new TreeMap<>(Arrays::compareUnsigned);
  private final Set<String> namesWithEntries = new HashSet<>();
  private long position;
  private boolean isCorrupt;

  @Override
  public byte[] note(byte[] id) {
    if (isCorrupt) {
      throw new CorruptionException("a flipped bit");
    }
    return stored.get(id);
  }

  @Override
  public List<byte[]> noteIds(byte[] from, int limit) {
    return stored.tailMap(from).keySet().stream().limit(limit).toList();
  }

  @Override
  public boolean hasEntries(String name) {
    return namesWithEntries.contains(name);
  }

  private void write(String name, StorageCodec<?> keys, StorageCodec<?> values) {
    notes.record(
        List.of(notes.use(name, keys, values)),
        position++,
        this,
        (id, note) -> stored.compute(id, (same, old) -> note));
    namesWithEntries.add(name);
  }

  private void read(String name, StorageCodec<?> keys, StorageCodec<?> values) {
    notes.requireReadable(notes.use(name, keys, values), position, this);
  }

  @Test
  void noteHasTheDocumentedFormat() {
    write("a", recordKeys(Payment.class), longs());

    assertThat(HexFormat.of().formatHex(stored.firstKey())).isEqualTo("c1d0433061");
    assertThat(new String(stored.firstEntry().getValue(), UTF_8))
        .isEqualTo("recordKeys(String,String) from=0 to=1\nlongs");
  }

  @Test
  void noticesASwapOfRenamedComponents() {
    write("a", recordKeys(Payment.class), longs());
    write("a", recordKeys(Renamed.class), longs());

    read("a", recordKeys(Payment.class), longs());
    assertThatIllegalArgumentException()
        .isThrownBy(() -> read("a", recordKeys(Swapped.class), longs()))
        .withMessageContaining("the keys of 'a' were written with 'payee' as component 2, not 1");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyAVersionThatLacksAStoredPartChecksWhatItReplaces(boolean hadEntriesWithoutANote) {
    if (hadEntriesWithoutANote) {
      namesWithEntries.add("a");
    }
    StorageCodec<UserWithPhone> newer = recordValues(UserWithPhone.class);
    write("a", strings(), newer);
    write("a", strings(), recordValues(User.class));

    read("a", strings(), newer);
    read("a", strings(), recordValues(User.class));

    assertThat(notes.use("a", strings(), newer).mayErase()).isFalse();
    CodecUse older = notes.use("a", strings(), recordValues(User.class));
    older.requireReplaceable(null);
    older.requireReplaceable(newer.encode(new UserWithPhone("Ann", Optional.empty())));
    assertThatIllegalStateException()
        .isThrownBy(() ->
            older.requireReplaceable(newer.encode(new UserWithPhone("Ann", Optional.of("5")))))
        .withMessageContainingAll("'a'", "phone", "@Removed", "@StoredAs", "delete");
  }

  @Test
  void readerOfAnOldSnapshotLearnsTheVersionsToo() {
    write("a", strings(), recordValues(UserWithPhone.class));
    write("b", strings(), longs());
    CodecUse older = notes.use("a", strings(), recordValues(User.class));

    notes.requireReadable(older, position - 1, this);

    assertThat(older.mayErase()).isTrue();
  }

  @Test
  void stringsCanReadRecordValues() {
    write("a", strings(), recordValues(Payment.class));

    read("a", bytes(), strings());
    assertThatIllegalArgumentException().isThrownBy(() -> write("a", strings(), longs()));
  }

  @Test
  void entriesWithoutANoteAcceptAnyCodecsUntilTheyAreGone() {
    namesWithEntries.add("old");

    write("old", strings(), longs());
    read("old", strings(), doubles());

    namesWithEntries.clear();
    write("old", strings(), longs());
    assertThatIllegalArgumentException().isThrownBy(() -> read("old", strings(), doubles()));
  }

  @Test
  void oneWriteCanMixCodecsOnlyAmongEntriesWithoutANote() {
    List<CodecUse> mixed =
        List.of(notes.use("a", strings(), longs()), notes.use("a", strings(), strings()));
    assertThat(mixed.get(0).contradicts(mixed.get(1))).isTrue();
    assertThatIllegalArgumentException()
        .isThrownBy(() -> notes.record(mixed, position, this, stored::put));

    namesWithEntries.add("a");
    notes.record(mixed, position, this, stored::put);

    assertThat(stored).isEmpty();
  }

  @Test
  void checkHoldsFromTheLastChangeOfANoteToTheNext() {
    write("a", strings(), longs());
    write("a", strings(), longs());
    CodecUse use = notes.use("a", strings(), longs());
    read("a", strings(), longs());

    assertThat(notes.isRecorded(use)).isTrue();
    assertThat(notes.isKnownReadable(use, position)).isTrue();
    assertThat(notes.isKnownReadable(use, 0)).isFalse();

    write("b", strings(), longs());
    assertThat(notes.isRecorded(use)).isFalse();
    assertThat(notes.isKnownReadable(use, position)).isFalse();
  }

  @Test
  void notesOfChangingNamesDoNotAccumulate() {
    for (int day = 0; day < 20_000; day++) {
      write("day-" + day, longs(), strings());
      namesWithEntries.remove("day-" + (day - 30));
    }

    assertThat(stored).hasSizeBetween(30, 90);
  }

  @Test
  void corruptNotePostponesTheCheck() {
    write("a", strings(), longs());
    isCorrupt = true;

    read("a", strings(), doubles());
    write("a", strings(), longs());

    isCorrupt = false;
    assertThatIllegalArgumentException().isThrownBy(() -> read("a", strings(), doubles()));
  }
}
