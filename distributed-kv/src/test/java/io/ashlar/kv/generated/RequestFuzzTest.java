package io.ashlar.kv.generated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.conventions.Fuzzing;
import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.placement.Host;
import io.ashlar.kv.protocol.Fields;
import io.ashlar.kv.topology.Model;
import io.ashlar.kv.topology.Request;
import io.ashlar.kv.topology.StoredType;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

/** Any client may send a request, so garbage must fail as a malformed message. */
@Tag("generated")
class RequestFuzzTest {
  @Seeds(2)
  void garbageThrowsOnlyCodecException(SeededRandom random) {
    StoredType type = new StoredType("String", 1, "");
    List<byte[]> samples =
        Stream.<Request>of(
                new Request.Define("bucket", Model.values()[0], BucketStorage.SYNC, 3, type, type),
                new Request.Drop(1),
                new Request.LiftTimeToLive(1),
                new Request.Change(Host.of("ada"), "localhost:1", "bob"),
                new Request.Recover(1, List.of("bucket")),
                new Request.Refresh())
            .map(request -> Fields.encode(request::write))
            .toList();

    Fuzzing.mutate(
        input -> {
          Throwable failure = catchThrowable(() -> Request.read(Fields.input(input)));
          if (failure != null) {
            assertThat(failure).isInstanceOf(CodecException.class);
          }
        },
        samples,
        random,
        2_000);
  }
}
