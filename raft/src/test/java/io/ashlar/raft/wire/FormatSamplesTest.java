package io.ashlar.raft.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.FormatSample;
import io.ashlar.raft.core.Cores;
import io.ashlar.raft.protocol.Membership;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads data that an earlier build has written; see {@code docs/compatibility.md}. */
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

  @Test
  void otherMessagesKeepTheirBytes() throws Exception {
    Path file = directory.resolve("messages.hex");
    List<String> lines = new ArrayList<>();
    for (EngineMessage message : engineMessages()) {
      byte[] bytes = MessageFormatTest.bytes(new MessageWriter().message(message));
      lines.add(HexFormat.of().formatHex(bytes));
      assertThat(MessageFormat.decodeOther(ByteBuffer.wrap(bytes)))
          .usingRecursiveComparison()
          .isEqualTo(message);
    }

    FormatSample.extract("engine-messages-0.1.zip", directory, () -> Files.write(file, lines));

    assertThat(lines).containsAll(Files.readAllLines(file));
  }

  @Test
  void keepLogKeepsItsBytes() throws Exception {
    assertThat(decodeSample("keep-log-cb6c7eed1.zip", new KeepLog(7))).isEqualTo(new KeepLog(7));
  }

  @Test
  void markedReplyReportsItsWaitInNanoseconds() throws Exception {
    Response marked = new Response(3, Reply.ok(9, new byte[] {1}).congested(700_000_123));

    Reply reply = ((Response) decodeSample("congestion-aa005f1c8.zip", marked)).reply();

    assertThat(reply.queueingNanos()).isEqualTo(700_000_123);
    assertThat(reply.status()).isEqualTo(Reply.Status.OK);
    assertThat(reply.bytes()).containsExactly(1);
  }

  @Test
  void repeatedHandshakeEndsWithTheDescriptionOfTheCommands() throws Exception {
    ByteBuffer description = ByteBuffer.wrap(new byte[] {1, 2, 3});
    Handshake handshake =
        new Handshake(
            new Progress(7, 2, List.of(5L), 3, 9),
            ObservedProgress.NONE,
            "host:1",
            1,
            List.of("alpha"),
            4,
            Cores.voters(2),
            List.of(8),
            description);

    Handshake decoded = (Handshake) decodeSample("described-commands-0214a2c48.zip", handshake);

    assertThat(decoded.commands()).isEqualTo(description);
  }

  /** Asserts that a message still has the bytes of its sample, and decodes those. */
  private EngineMessage decodeSample(String name, EngineMessage message) throws Exception {
    Path file = directory.resolve("message");
    byte[] bytes = MessageFormatTest.bytes(new MessageWriter().message(message));
    FormatSample.extract(name, directory, () -> Files.write(file, bytes));
    assertThat(file).hasBinaryContent(bytes);
    return MessageFormat.decodeOther(ByteBuffer.wrap(Files.readAllBytes(file)));
  }

  private static List<EngineMessage> engineMessages() {
    byte[] bytes = {1, 2, 3};
    Membership members = Cores.voters(2);
    List<EngineMessage> messages = new ArrayList<>();
    messages.add(
        new Handshake(
            new Progress(7, 2, List.of(5L, 6L), 3, 9),
            new ObservedProgress(1, 2, 3, 4, 5, 6),
            "host:1",
            1,
            List.of("alpha"),
            4,
            members,
            List.of(8)));
    messages.add(new Announcement(5, "alpha", "a summary", 6));
    messages.add(new SnapshotFetch(1, 2));
    messages.add(new SnapshotPiece(1, 2, 3, bytes));
    for (Request.Kind kind : Request.Kind.values()) {
      messages.add(new Request(kind.name().hashCode(), kind, bytes));
    }
    for (Reply.Status status : Reply.Status.values()) {
      messages.add(new Response(status.name().hashCode(), new Reply(status, 9, bytes)));
    }
    for (Change.Type type : Change.Type.values()) {
      Change change = new Change(type, type.name(), "host:2", "beta", 7, true);
      messages.add(new Request(1, Request.Kind.CHANGE, change.encode()));
    }
    messages.add(
        new Request(2, Request.Kind.SESSION, new SessionCommand(1, 2, 3, false, bytes).encode()));
    MemberReport report = new MemberReport(members.members().get(0), true, false, 4);
    messages.add(new Response(3, Reply.ok(0, MemberReport.encode(List.of(report)))));
    return messages;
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
