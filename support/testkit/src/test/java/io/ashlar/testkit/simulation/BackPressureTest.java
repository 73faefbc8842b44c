package io.ashlar.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A slow reader stops a writer that looks, and never loses a byte. */
class BackPressureTest {
  private static final int KIB = 1024;

  private final Simulation simulation = Simulation.of(1);
  private final List<String> writerEvents = new ArrayList<>();
  private final List<String> readerEvents = new ArrayList<>();
  private SimulatedNode writerNode;
  private SimulatedNode readerNode;
  private SimulatedConnection writer;
  private SimulatedConnection reader;
  private long received;

  @BeforeEach
  void connect() {
    readerNode =
        simulation.addNode(
            "reader",
            node ->
                node.listen(
                    1,
                    connection -> {
                      reader = connection;
                      return new Side(readerEvents);
                    }));
    writerNode = simulation.addNode("writer", node -> {});
    run();
    writer = writerNode.connect("reader", 1, new Side(writerEvents));
    run();
    writerEvents.clear();
    readerEvents.clear();
  }

  private void run() {
    simulation.runFor(Duration.ofSeconds(1));
  }

  private final class Side implements ConnectionHandler {
    private final List<String> events;

    Side(List<String> events) {
      this.events = events;
    }

    @Override
    public void onOpen(SimulatedConnection connection) {
      events.add("open");
    }

    @Override
    public void onBytes(SimulatedConnection connection, byte[] bytes) {
      received += bytes.length;
    }

    @Override
    public void onWritable(SimulatedConnection connection) {
      events.add("writable");
    }

    @Override
    public void onEnd(SimulatedConnection connection, End end) {
      events.add(end.name());
    }
  }

  private void send(int kib) {
    for (int i = 0; i < kib; i++) {
      writer.send(new byte[KIB]);
    }
  }

  @Test
  void aFastReaderLeavesNothingUnsent() {
    send(60);
    assertThat(writer.unsent()).isEqualTo(60 * KIB);
    assertThat(writer.isWritable()).isTrue();
    run();

    assertThat(writer.unsent()).isZero();
    assertThat(received).isEqualTo(60 * KIB);
    assertThat(writerEvents).isEmpty();
  }

  @Test
  void aPausedReaderStopsTheWriter() {
    reader.pauseReading();
    send(200);
    run();
    assertThat(received).isZero();
    assertThat(writer.unsent()).as("64 KiB are with the reader's machine").isEqualTo(136 * KIB);
    assertThat(writer.isWritable()).isFalse();

    reader.resumeReading();
    reader.resumeReading();
    run();

    assertThat(received).isEqualTo(200 * KIB);
    assertThat(writer.unsent()).isZero();
    assertThat(writer.isWritable()).isTrue();
    assertThat(writerEvents).containsExactly("writable");
  }

  @Test
  void aPausedReaderSeesTheEndOnlyAfterTheBytes() {
    reader.pauseReading();
    send(100);
    writer.close();
    run();
    assertThat(readerEvents).isEmpty();

    reader.resumeReading();
    run();

    assertThat(received).isEqualTo(100 * KIB);
    assertThat(readerEvents).containsExactly("CLOSED_BY_PEER");
  }

  @Test
  void aPausedReaderSeesAReset() {
    reader.pauseReading();
    send(100);
    run();
    writer.reset();
    run();

    assertThat(readerEvents).containsExactly("RESET");
  }

  @Test
  void aReaderThatClosesFreesTheWriter() {
    reader.pauseReading();
    send(100);
    run();
    reader.close();
    run();

    assertThat(writerEvents).endsWith("CLOSED_BY_PEER");
    assertThat(writer.unsent()).isZero();
    assertThat(writer.isWritable()).isFalse();
  }

  @Test
  void aPowerLossLeavesTheBytesInFlight() {
    send(1);
    writerNode.crash(CrashKind.POWER_LOSS);
    run();
    assertThat(received).isEqualTo(KIB);

    writerNode.restart();
    run();
    writer = writerNode.connect("reader", 1, new Side(writerEvents));
    run();
    reader.pauseReading();
    send(100);
    run();
    writerNode.crash(CrashKind.POWER_LOSS);
    reader.resumeReading();
    run();

    assertThat(received).isEqualTo(65 * KIB);
  }
}
