package io.ashlar.rpc.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.Fuzzing;
import io.ashlar.rpc.CloseableIterator;
import io.ashlar.rpc.Frames;
import io.ashlar.rpc.Internals;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.RpcServer;
import io.ashlar.rpc.StatusCode;
import io.ashlar.rpc.wire.FrameLayout;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.simulation.Simulation;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whatever a connection sends, nothing escapes its handler, and all of its memory is released. */
@Tag("generated")
public class FrameFuzzTest {
  interface Service {
    byte[] echo(byte[] bytes);

    CloseableIterator<String> chat(CloseableIterator<String> lines);
  }

  private static final Simulation SIMULATION =
      Simulation.builder(1).maxEvents(Long.MAX_VALUE).build();
  private static final FuzzMain.LocalTransport TRANSPORT =
      new FuzzMain.LocalTransport(SIMULATION.executor());
  private static final RpcServer SERVER =
      RpcServer.builder()
          .transport(TRANSPORT)
          .ticker(SIMULATION.ticker())
          .nonBlocking()
          .maxBufferedBytes(1 << 20)
          .authenticator(call -> {
            if (!"Bearer a".equals(call.metadata().get("authorization"))) {
              throw new RpcException(StatusCode.UNAUTHENTICATED, "wrong token");
            }
            return () -> "ada";
          })
          .service(
              Service.class,
              new Service() {
                @Override
                public byte[] echo(byte[] bytes) {
                  return bytes;
                }

                @Override
                public CloseableIterator<String> chat(CloseableIterator<String> lines) {
                  return CloseableIterator.of(
                      Stream.generate(() -> nextIfPresent(lines)).limit(100));
                }
              })
          .build();

  /** The server has no thread in which a handler could wait for a message. */
  private static String nextIfPresent(CloseableIterator<String> lines) {
    try {
      return lines.hasNext() ? lines.next() : "";
    } catch (IllegalStateException wouldBlock) {
      return "x".repeat(10_000);
    }
  }

  @Seeds(1)
  void mutatedInputsAreHandled(SeededRandom random) {
    Fuzzing.mutate(
        FrameFuzzTest::fuzzerTestOneInput, samples(), random, Tier.select(200, 2_000, 20_000));
  }

  @Test
  @Tag("soak")
  void jazzerFindsNothing() throws IOException, InterruptedException {
    Fuzzing.withJazzer(getClass(), samples());
  }

  private static List<byte[]> samples() {
    byte[] value = {2, 7};
    return List.of(
        new Frames(Service.class)
            .request("echo", "a", value, 0)
            .request("echo", "a", value, 2)
            .frame(FrameLayout.DATA, 0, value)
            .request("echo", "a", value, 1 << 20)
            .frame(FrameLayout.CANCEL, 0)
            .toBytes(),
        new Frames(Service.class)
            .request("chat", "a", new byte[0], 0)
            .frame(FrameLayout.MESSAGES, 0, new byte[] {2, 2, 'a'})
            .frame(FrameLayout.CREDIT, 0, value)
            .frame(FrameLayout.PING, 0, new byte[8])
            .frame(FrameLayout.END, 0)
            .toBytes());
  }

  public static void fuzzerTestOneInput(byte[] input) {
    FuzzMain.LocalConnection connection = TRANSPORT.accept();
    for (int from = 0; from < input.length && connection.open; from += 50) {
      connection.receive(input, from, Math.min(50, input.length - from));
      SIMULATION.runFor(Duration.ofMillis(1));
    }
    connection.reset();
    SIMULATION.runFor(Duration.ofMillis(1));
    assertThat(Internals.engine(SERVER).handlers().budget().usedBytes()).isZero();
  }
}
