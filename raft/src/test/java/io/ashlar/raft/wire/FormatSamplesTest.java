package io.ashlar.raft.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.FormatSample;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads data that an earlier build has written; see {@code docs/compatibility.md}. */
@Tag("soak")
class FormatSamplesTest {
  @TempDir Path directory;

  @Test
  void consensusMessagesKeepTheirBytes() throws Exception {
    FormatSample.extract("messages-0.1.zip", directory, this::record);

    List<String> lines = Files.readAllLines(directory.resolve("messages.hex"));

    assertThat(lines)
        .map(HexFormat.of()::parseHex)
        .flatMap(MessageFormatTest::decode)
        .isNotEmpty()
        .isSubsetOf(MessageFormatTest.messages());
    assertThat(encodedMessages()).containsAll(lines);
  }

  private void record() throws Exception {
    Files.write(directory.resolve("messages.hex"), encodedMessages());
  }

  private static List<String> encodedMessages() {
    return MessageFormatTest.messages().stream()
        .map(message -> MessageFormatTest.encode(new MessageWriter(), message))
        .map(HexFormat.of()::formatHex)
        .toList();
  }
}
