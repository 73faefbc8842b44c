package io.ashlar.raft.map.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.Fuzzing;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.raft.map.Internals;
import io.ashlar.raft.map.MapStateMachine;
import io.ashlar.raft.map.Operation;
import io.ashlar.raft.map.Transaction;
import io.ashlar.raft.wire.Request;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whatever the leader admits can be applied, and every result fits into a response. */
@Tag("generated")
public class MapCommandFuzzTest {
  private static final byte[] LARGE_PUT =
      Internals.encode(Transaction.when().then(Operation.put("large", new byte[400_000])));

  @Seeds(1)
  void survivesMutatedInputs(SeededRandom random) {
    Fuzzing.mutate(
        MapCommandFuzzTest::fuzzerTestOneInput, samples(), random, Tier.select(100, 1_000, 10_000));
  }

  @Test
  @Tag("soak")
  void survivesJazzerInputs() throws IOException, InterruptedException {
    Fuzzing.withJazzer(getClass(), samples());
  }

  private static List<byte[]> samples() {
    return Internals.sampleCommands().stream()
        .map(command ->
            ByteBuffer.allocate(1 + command.length).put((byte) command.length).put(command).array())
        .toList();
  }

  /** The input is a series of requests, each after one byte with its length. */
  public static void fuzzerTestOneInput(byte[] input) {
    MapStateMachine map = new MapStateMachine();
    long index = 0;
    map.apply(++index, LARGE_PUT);
    map.apply(++index, Internals.GRANT);
    for (ByteBuffer in = ByteBuffer.wrap(input); in.hasRemaining(); ) {
      byte[] request = new byte[Math.min(in.get() & 0xFF, in.remaining())];
      in.get(request);
      if (isAdmitted(() -> map.versionOf(request))) {
        assertThat(map.apply(++index, request).length).isLessThan(Request.MAX_CLIENT_BYTES);
      }
      isAdmitted(() -> map.poll(request).get());
      map.elapse(++index, 100);
    }
    assertThat(map.poll(Internals.LIST_ALL).get().length).isLessThan(Request.MAX_CLIENT_BYTES);
  }

  private static boolean isAdmitted(Supplier<?> request) {
    try {
      request.get();
      return true;
    } catch (CodecException | IllegalArgumentException e) {
      return false;
    }
  }
}
