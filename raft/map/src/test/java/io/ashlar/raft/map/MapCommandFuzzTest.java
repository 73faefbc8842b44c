package io.ashlar.raft.map;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.Fuzzing;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.raft.wire.Request;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whatever the leader admits can be applied, and every result fits into a response. */
public class MapCommandFuzzTest {
  private static final byte[] LARGE_PUT =
      Transaction.when().then(Operation.put("large", new byte[400_000])).encode();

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
    Operation read = Operation.get("large");
    List<byte[]> commands = new ArrayList<>();
    for (MapFormat.Command kind : MapFormat.Command.values()) {
      commands.add(MapFormat.encode(kind, "door", 2, 1));
    }
    commands.add(Transaction.when().then(read, read, read).encode());
    commands.add(
        Transaction.when()
            .then(new Operation(Operation.Kind.APPEND, "large", new byte[9], 0))
            .encode());
    commands.add(
        Transaction.when(Condition.isHeld("door", 3))
            .then(Operation.delete("large"))
            .otherwise(new Operation(Operation.Kind.PUT, "key", new byte[1], 2), read)
            .encode());
    return commands.stream()
        .map(command ->
            ByteBuffer.allocate(1 + command.length).put((byte) command.length).put(command).array())
        .toList();
  }

  /** The input is a series of requests, each after one byte with its length. */
  public static void fuzzerTestOneInput(byte[] input) {
    MapStateMachine map = new MapStateMachine();
    long index = 0;
    map.apply(++index, LARGE_PUT);
    map.apply(++index, MapFormat.encode(MapFormat.Command.GRANT, "", 1_000, 0));
    for (ByteBuffer in = ByteBuffer.wrap(input); in.hasRemaining(); ) {
      byte[] request = new byte[Math.min(in.get() & 0xFF, in.remaining())];
      in.get(request);
      if (isAdmitted(() -> map.versionOf(request))) {
        assertThat(map.apply(++index, request).length).isLessThan(Request.MAX_CLIENT_BYTES);
      }
      boolean unused = isAdmitted(() -> map.poll(request).get());
      map.elapse(++index, 100);
    }
    assertThat(map.poll(MapFormat.encode(MapFormat.Query.LIST, "", 0, 0)).get().length)
        .isLessThan(Request.MAX_CLIENT_BYTES);
  }

  private static boolean isAdmitted(Supplier<?> request) {
    try {
      Object unused = request.get();
      return true;
    } catch (CodecException | IllegalArgumentException e) {
      return false;
    }
  }
}
