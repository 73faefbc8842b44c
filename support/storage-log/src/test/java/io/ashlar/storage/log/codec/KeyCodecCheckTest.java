package io.ashlar.storage.log.codec;

import static io.ashlar.storage.log.StorageCodec.doubles;
import static io.ashlar.storage.log.StorageCodec.ints;
import static io.ashlar.storage.log.StorageCodec.longs;
import static io.ashlar.storage.log.StorageCodec.recordKeys;
import static io.ashlar.storage.log.StorageCodec.recordValues;
import static io.ashlar.storage.log.StorageCodec.strings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.StorageCodec;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class KeyCodecCheckTest {
  record Id(int id) {}

  record LongId(long id) {}

  record DatedId(int id, LocalDate day) {}

  record PositiveId(int id) {
    PositiveId {
      if (id <= 0) {
        throw new IllegalArgumentException("id=" + id + ", must be positive");
      }
    }
  }

  private final KeyCodecCheck check = new KeyCodecCheck();
  private final AtomicInteger reads = new AtomicInteger();

  @Test
  void acceptsOnlyTheCodecThatWroteTheKey() {
    Map<StorageCodec<?>, byte[]> keys =
        Map.of(
            recordKeys(Id.class),
            recordKeys(Id.class).encode(new Id(7)),
            recordKeys(LongId.class),
            recordKeys(LongId.class).encode(new LongId(7)),
            recordKeys(DatedId.class),
            recordKeys(DatedId.class).encode(new DatedId(7, LocalDate.EPOCH)),
            ints(),
            ints().encode(7),
            longs(),
            longs().encode(7L),
            strings(),
            strings().encode("ann"));

    keys.forEach((writer, key) -> {
      check.require("orders", writer, () -> key);
      for (StorageCodec<?> reader : keys.keySet()) {
        if (reader != writer) {
          assertThatIllegalArgumentException()
              .isThrownBy(() -> check.require("orders", reader, () -> key))
              .withMessageContainingAll("'orders'", "under a new name");
        }
      }
    });
  }

  @Test
  void namesAStricterConstructorAsAPossibleCause() {
    byte[] stored = recordKeys(Id.class).encode(new Id(0));

    assertThatIllegalArgumentException()
        .isThrownBy(() -> check.require("orders", recordKeys(PositiveId.class), () -> stored))
        .withMessageContainingAll(
            "another codec", "constructor has become stricter", "must be positive");
  }

  @Test
  void rejectsTheCodecOfValuesEvenWithoutAStoredKey() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> check.require("orders", recordValues(Id.class), this::noKey))
        .withMessageContaining("recordKeys");
  }

  @Test
  void readsOnceEvenIfEachCallCreatesItsCodec() {
    for (int i = 0; i < 10; i++) {
      check.require("a", strings(), this::noKey);
      check.require("b", doubles(), this::noKey);
      check.require("c", recordKeys(Id.class), this::noKey);
    }

    assertThat(reads).hasValue(3);
  }

  @Test
  void forgetsOldNames() {
    IntStream.rangeClosed(0, 2_000)
        .forEach(i -> check.require("day-" + i % 2_000, ints(), this::noKey));

    assertThat(reads).hasValue(2_001);
  }

  @Test
  void handlesStayCheckedHoweverManyNamesThereAre() {
    List<KeyCodecCheck.OfHandle> handles =
        IntStream.range(0, 5_000).mapToObj(i -> check.ofHandle("day-" + i, ints())).toList();

    for (int round = 0; round < 2; round++) {
      handles.stream().filter(each -> !each.hasPassed()).forEach(each -> each.run(this::noKey));
    }

    assertThat(handles).allMatch(KeyCodecCheck.OfHandle::hasPassed);
  }

  @Test
  void handleChecksAgainAfterAnotherCodecHasUsedItsName() {
    KeyCodecCheck.OfHandle numbers = check.ofHandle("a", ints());
    numbers.run(this::noKey);
    assertThat(numbers.hasPassed()).isTrue();

    check.ofHandle("a", strings()).run(this::noKey);

    assertThat(numbers.hasPassed()).isFalse();
    assertThatIllegalArgumentException()
        .isThrownBy(() -> numbers.run(() -> strings().encode("ann")));
    assertThat(numbers.hasPassed()).isFalse();
  }

  @Test
  void corruptFirstKeyPostponesTheCheck() {
    check.require(
        "a",
        ints(),
        () -> {
          throw new CorruptionException("a flipped bit");
        });
    check.require("a", ints(), this::noKey);

    assertThat(reads).hasValue(1);
  }

  private byte[] noKey() {
    reads.incrementAndGet();
    return null;
  }
}
