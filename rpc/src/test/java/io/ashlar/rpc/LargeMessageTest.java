package io.ashlar.rpc;

import static io.ashlar.rpc.Resources.clientOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.network.TcpTransport;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages that are read into arrays of their own. */
@Timeout(120)
class LargeMessageTest {
  interface Echo {
    CompletableFuture<byte[]> echo(byte[] bytes);
  }

  @RegisterExtension final Resources resources = new Resources();

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void sizesAroundEachLimitArriveUnchangedOnSeveralThreads(boolean nonBlocking) {
    TcpTransport transport = resources.closing(TcpTransport.builder().threads(3).build());
    RpcServerBuilder serving =
        RpcServer.builder()
            .transport(transport)
            .service(Echo.class, CompletableFuture::completedFuture);
    RpcServer server = resources.closing((nonBlocking ? serving.nonBlocking() : serving).build());
    RpcClientBuilder calling =
        clientOf(server)
            .transport(transport)
            .interceptor(call -> call.setMetadata(Metadata.empty().with("a", "b")));
    Echo echo =
        resources
            .closing((nonBlocking ? calling.nonBlocking() : calling).build())
            .service(Echo.class);
    Random random = new Random(1);
    Map<byte[], CompletableFuture<byte[]>> calls = new IdentityHashMap<>();

    for (int limit : new int[] {32, 8 << 10, 64 << 10, 128 << 10, 300_000}) {
      for (int size = limit - 24; size < limit + 4; size++) {
        byte[] bytes = new byte[size];
        random.nextBytes(bytes);
        calls.put(bytes, echo.echo(bytes));
      }
    }

    calls.forEach((sent, call) ->
        assertThat(Arrays.equals(call.join(), sent)).as("%d bytes", sent.length).isTrue());
  }
}
