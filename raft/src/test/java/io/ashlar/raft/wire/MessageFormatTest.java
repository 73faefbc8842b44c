package io.ashlar.raft.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.network.bytes.CodecException;
import io.ashlar.raft.core.Cores;
import io.ashlar.raft.protocol.AppendRequest;
import io.ashlar.raft.protocol.AppendResponse;
import io.ashlar.raft.protocol.Entry;
import io.ashlar.raft.protocol.Message;
import io.ashlar.raft.protocol.ReadIndexRequest;
import io.ashlar.raft.protocol.ReadIndexResponse;
import io.ashlar.raft.protocol.SnapshotRequest;
import io.ashlar.raft.protocol.TimeoutNow;
import io.ashlar.raft.protocol.VoteDecision;
import io.ashlar.raft.protocol.VoteRequest;
import io.ashlar.raft.protocol.VoteResponse;
import io.ashlar.testkit.random.SeededRandom;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class MessageFormatTest {
  private static final List<Entry> ENTRIES =
      List.of(new Entry(8, 3, new byte[0]), new Entry(9, 4, new byte[] {1, 2, 3}));

  static List<Message> messages() {
    List<Message> messages = new ArrayList<>();
    for (VoteDecision decision : VoteDecision.values()) {
      messages.add(new VoteResponse(2, 1, 5, decision, true));
    }
    messages.add(new VoteResponse(2, 1, 5, VoteDecision.GRANTED, false));
    messages.add(new VoteRequest(2, 1, 5, 1L << 40, 4, true, false));
    messages.add(new VoteRequest(2, 1, 5, 0, 0, false, false));
    messages.add(new AppendRequest(2, 1, 5, 7, 3, ENTRIES, 6, 99));
    messages.add(new AppendRequest(2, 1, 5, 7, 3, List.of(), 6, 99));
    messages.add(new AppendResponse(2, 1, 5, true, 9, 0, 0, 99));
    messages.add(new AppendResponse(2, 1, 5, false, 9, 4, 2, 0));
    messages.add(new SnapshotRequest(2, 1, 5, 1_000, 4, Cores.voters(3)));
    messages.add(new TimeoutNow(2, 1, 5));
    messages.add(new ReadIndexRequest(2, 1, 5, -77));
    messages.add(new ReadIndexResponse(2, 1, 5, -77, 12));
    return messages;
  }

  @ParameterizedTest
  @MethodSource("messages")
  void messagesRoundTrip(Message message) {
    byte[] bytes = encode(new MessageWriter(), message);

    assertThat(decode(bytes)).containsExactly(message);
  }

  @Test
  void malformedBodiesAreRejected() {
    SeededRandom random = SeededRandom.of(5);
    int rejected = 0;
    for (int i = 0; i < 20_000; i++) {
      byte[] body = new byte[random.nextInt(80)];
      if (random.nextBoolean()) {
        random.nextBytes(body);
      }
      try {
        MessageFormat.decode((byte) random.nextInt(14, 25), ByteBuffer.wrap(body), 2, 1);
      } catch (CodecException e) {
        rejected++;
      }
    }
    assertThat(rejected).isGreaterThan(10_000);
  }

  /** The disk and all messages share the bytes, so a change of them would arrive everywhere. */
  @Test
  void newEntriesAreEncodedOnceForTheDiskAndAllFollowers() {
    MessageWriter writer = new MessageWriter();
    EncodedEntries forDisk = writer.encode(ENTRIES);

    byte[] shared = forDisk.part(ENTRIES).array();
    shared[shared.length - 1] = 77;

    for (int follower = 2; follower <= 3; follower++) {
      AppendRequest all = new AppendRequest(1, follower, 5, 7, 3, ENTRIES, 6, 99);
      AppendRequest last = new AppendRequest(1, follower, 5, 8, 3, ENTRIES.subList(1, 2), 6, 99);
      assertThat(encode(writer, all)).endsWith(2, 77);
      assertThat(encode(writer, last)).endsWith(2, 77);
    }
  }

  @Test
  void entriesThatAreNotNewAreEncodedAgain() {
    MessageWriter writer = new MessageWriter();
    List<Entry> replaced = List.of(new Entry(9, 5, new byte[] {4}));
    writer.encode(replaced);
    writer.encode(ENTRIES);

    for (List<Entry> entries : List.of(replaced, List.of(new Entry(3, 1, new byte[0])), ENTRIES)) {
      long previous = entries.get(0).index() - 1;
      AppendRequest request = new AppendRequest(2, 1, 5, previous, 1, entries, 0, 0);
      assertThat(decode(encode(writer, request))).containsExactly(request);
    }
  }

  /** The example of {@code docs/formats/raft.md}. */
  @Test
  void hasTheLayoutOfTheSpecification() {
    byte[] bytes =
        encode(
            new MessageWriter(),
            new AppendRequest(1, 2, 5, 7, 3, List.of(new Entry(8, 5, new byte[] {65})), 6, 0));

    assertThat(HexFormat.of().formatHex(bytes))
        .isEqualTo(
            "12"
                + "0000000000000005"
                + "0000000000000007"
                + "0000000000000003"
                + "0000000000000006"
                + "0000000000000000"
                + "0000000000000005"
                + "00000001"
                + "41");
  }

  @Test
  void handshakeRoundTrips() {
    Handshake handshake =
        new Handshake(
            new Progress(7, 2, List.of(5L, 6L), 3, 9),
            ObservedProgress.NONE,
            "host:1",
            1,
            List.of("alpha"),
            4,
            Cores.voters(2),
            List.of(8));

    assertThat(Handshake.decode(handshake.encode())).isEqualTo(handshake);
  }

  @Test
  void rejectsOtherVersions() {
    assertThatThrownBy(() -> Handshake.decode(new byte[] {5}))
        .hasMessage("version 5 of the raft protocol was offered, 4 is supported");
  }

  static byte[] encode(MessageWriter writer, Message message) {
    return bytes(writer.message(message));
  }

  static byte[] bytes(MessageWriter writer) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (ByteBuffer part : writer.parts()) {
      bytes.write(part.array(), part.position(), part.remaining());
    }
    return bytes.toByteArray();
  }

  static List<Message> decode(byte[] bytes) {
    ByteBuffer message = ByteBuffer.wrap(bytes);
    return List.of(MessageFormat.decode(message.get(), message, 2, 1));
  }

  @Test
  void rejectsUnknownKindsAndMissingFields() {
    assertThatThrownBy(() -> MessageFormat.decodeOther(ByteBuffer.wrap(new byte[] {1})))
        .hasMessageContaining("unknown kind");
    assertThatThrownBy(() -> Change.decode(new byte[] {9})).hasMessageContaining("unknown Type 9");
    assertThatThrownBy(() -> Change.decode(new byte[] {0, 0})).hasMessage("a field is missing");
  }

  @Test
  void directoryIsBehindAnObservationOfALaterState() {
    Progress own = new Progress(7, 2, List.of(22L, 11L), 3, 9);

    assertThat(
            List.of(
                new ObservedProgress(7, 3, 33, 0, 0, 0),
                new ObservedProgress(7, 2, 99, 0, 0, 0),
                new ObservedProgress(7, 2, 22, 4, 0, 0),
                new ObservedProgress(7, 2, 22, 3, 10, 0),
                new ObservedProgress(7, 1, 11, 2, 0, 10)))
        .allMatch(own::isBehind);
    assertThat(
            List.of(
                new ObservedProgress(8, 9, 9, 9, 9, 9),
                new ObservedProgress(7, 1, 11, 2, 50, 9),
                new ObservedProgress(7, 0, 5, 3, 9, 9)))
        .noneMatch(own::isBehind);
  }
}
