package io.ashlar.storage.lsm.version;

import static io.ashlar.storage.lsm.version.SomeFiles.file;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.lsm.entry.Entry;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class VersionEditTest {
  private static final KeyRange KEYS = new KeyRange(Entry.bytes("a"), Entry.bytes("m"), true);
  private static final VersionEdit EVERYTHING =
      VersionEdit.builder()
          .comparatorName("order")
          .mergeOperatorName("sum")
          .logNumber(3)
          .nextFileNumber(4)
          .lastSequence(5)
          .logEnd(6)
          .removed(1, 6)
          .added(2, file(7, 8, KEYS, 9, 10))
          .build();

  /** The bytes of version 1, which stay readable indefinitely. */
  private static final String VERSION_2 =
      "02"
          + "01000000056f72646572"
          + "0200000003"
          + "73756d"
          + "030000000000000003"
          + "040000000000000004"
          + "050000000000000005"
          + "080000000000000006"
          + "06010000000000000006"
          + "0702"
          + "0000000000000007"
          + "0000000000000008"
          + "0000000000000007"
          + "0000000000000007"
          + "0000000000000064"
          + "0000000000000009"
          + "000000000000000a"
          + "fffffffffffffff9"
          + "fffffffffffffff8"
          + "01"
          + "0000000161"
          + "000000016d";

  @Test
  void encodingRoundTrips() {
    VersionEdit read = VersionEdit.decode(EVERYTHING.encode());

    assertThat(read).usingRecursiveComparison().isEqualTo(EVERYTHING);
    assertThat(read.added().get(0).file())
        .usingRecursiveComparison()
        .isEqualTo(EVERYTHING.added().get(0).file());
  }

  @Test
  void encodingIsStable() {
    assertThat(HexFormat.of().formatHex(EVERYTHING.encode())).isEqualTo(VERSION_2);
  }

  @Test
  void rejectsANewerFormat() {
    assertThatThrownBy(() -> VersionEdit.decode(new byte[] {3}))
        .isInstanceOf(StorageException.class)
        .hasMessageContaining("version 3");
    assertThatThrownBy(() -> VersionEdit.decode(new byte[] {2, 99}))
        .isInstanceOf(StorageException.class)
        .hasMessageContaining("unknown field 99");
  }

  @Test
  void rejectsATruncatedEdit() {
    byte[] bytes = EVERYTHING.encode();

    for (int length = bytes.length - 1; length > bytes.length - 85; length--) {
      byte[] cut = Arrays.copyOf(bytes, length);
      assertThatThrownBy(() -> VersionEdit.decode(cut)).isInstanceOf(CorruptionException.class);
    }
    assertThatThrownBy(() -> VersionEdit.decode(new byte[] {2, 1, -1, -1, -1, -1}))
        .isInstanceOf(CorruptionException.class)
        .hasMessageContaining("length of -1");
  }
}
