package io.ashlar.rpc.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.rpc.StatusCode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Races a consumer against the connection's thread. Only two free cores can show a fault. */
@Tag("long")
class CreditRaceTest {
  private static final int BATCHES = 300;
  private static final int STREAMS = 1_000;

  /** The threads wait for each other after this many streams, so that they stay side by side. */
  private static final int STRIDE = 20;

  private static final int SPINS_BEFORE_YIELD = 1_000;

  /** A stream that is scheduled already, and whose consumer holds a message of half the window. */
  private static final class ScheduledStream {
    final AtomicBoolean isScheduled = new AtomicBoolean(true);
    final Inbound inbound =
        new Inbound(
            null, BufferQuota.UNLIMITED, this::wake, Integer.MAX_VALUE, StatusCode.INTERNAL);
    final ReceiveWindows windows = new ReceiveWindows();
    long credit;

    ScheduledStream(byte[] frame) {
      windows.open();
      inbound.add(new ByteInput(frame, 0, frame.length), in -> "message");
      inbound.poll();
    }

    /** Like {@link Duplex}, this only reads the flag if it is set. */
    private void wake() {
      if (!isScheduled.get()) {
        isScheduled.set(true);
      }
    }

    void transmit() {
      isScheduled.set(false);
      credit = inbound.takeCredit(windows, /* isHeartbeat= */ false);
    }
  }

  /** Fails if the consumer publishes its position without a full fence, which stalls the sender. */
  @Test
  void consumedMessageReturnsItsCreditOrSchedulesTheStreamAgain() {
    ByteOutput messages = new ByteOutput(ReceiveWindows.MIN);
    for (int length : List.of(ReceiveWindows.MIN / 2, 1)) {
      messages.writeVarint(length);
      messages.writeBytes(new byte[length], 0, length);
    }
    byte[] frame = messages.toByteArray();

    for (int batch = 0; batch < BATCHES; batch++) {
      List<ScheduledStream> streams =
          Stream.generate(() -> new ScheduledStream(frame)).limit(STREAMS).toList();
      AtomicInteger arrivals = new AtomicInteger();
      CompletableFuture<Void> connection =
          CompletableFuture.runAsync(
              () -> inStep(streams, arrivals, ScheduledStream::transmit),
              task -> new Thread(task).start());
      inStep(streams, arrivals, stream -> stream.inbound.poll());
      connection.join();

      assertThat(
              streams.stream()
                  .filter(stream -> stream.credit == 0 && !stream.isScheduled.get())
                  .count())
          .as("stalled streams in batch %d", batch)
          .isZero();
    }
  }

  private static void inStep(
      List<ScheduledStream> streams, AtomicInteger arrivals, Consumer<ScheduledStream> action) {
    for (int i = 0; i < streams.size(); i++) {
      if (i % STRIDE == 0) {
        arrivals.incrementAndGet();
        for (int spins = 0; arrivals.get() < 2 * (i / STRIDE + 1); spins++) {
          if (spins > SPINS_BEFORE_YIELD) {
            Thread.yield();
          }
        }
      }
      action.accept(streams.get(i));
    }
  }
}
