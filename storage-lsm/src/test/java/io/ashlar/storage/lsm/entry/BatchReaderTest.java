package io.ashlar.storage.lsm.entry;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.log.CorruptionException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BatchReaderTest {
  /** A change is its kind, then key and value, each after its length. */
  @ParameterizedTest
  @CsvSource({
    "1, -1, '', count=-1",
    "-1, 1, '', sequence=-1",
    "1, 0, 00, 1 bytes after its end",
    "1, 1, 09, unknown kind 9",
    "1, 1, '', 1 changes early",
    "1, 1, 0301610162, of 1 bytes",
    "1, 1, 01ffffffffff, where 0 are left"
  })
  void corruptBatchIsRejected(long sequence, int count, String changes, String message) {
    byte[] body = HexFormat.of().parseHex(changes);
    byte[] batch =
        ByteBuffer.allocate(BatchFormat.HEADER_LENGTH + body.length)
            .putLong(sequence)
            .putInt(count)
            .put(body)
            .array();
    BatchReader reader = new BatchReader();

    assertThatThrownBy(
            () -> {
              reader.reset(batch, 0, batch.length);
              reader.next();
            })
        .isInstanceOf(CorruptionException.class)
        .hasMessageContaining(message);
  }
}
