package io.ashlar.coordination;

import static io.ashlar.conventions.BlockingCall.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.AnyThreadContract;
import io.ashlar.conventions.BlockingCall;
import io.ashlar.conventions.Subject;
import io.ashlar.testkit.process.FreePorts;
import io.ashlar.testkit.server.ServerProcess;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

/** The rules of {@code docs/threads.md}, for the Consul coordinator. */
@Tag("server")
@Tag("long")
class AnyThreadContractTest extends AnyThreadContract {
  @Override
  protected Stream<BlockingCall> calls() {
    return Stream.of(
        BlockingCall.of(
                "CONSUL_LOCK",
                (subject, _) -> {
                  Coordinator consul = consul(subject);
                  subject.call = key -> consul.lock("lock" + key % 50).acquire().close();
                })
            .withSmallBurst(),
        BlockingCall.of(
                "CONSUL_LOOKUP",
                (subject, _) -> {
                  ServiceRegistry registry = consul(subject).registry();
                  subject.call = key -> assertThat(registry.lookup("service" + key)).isEmpty();
                })
            .withSmallBurst());
  }

  private static Coordinator consul(Subject subject) throws Exception {
    int port = FreePorts.next();
    ServerProcess agent = subject.own((ServerProcess) Backend.CONSUL.start(port));
    subject.onHang = () -> agent.signal("STOP");
    subject.onRecovery = () -> agent.signal("CONT");
    CoordinationOptions options =
        CoordinationOptions.ofDefaults().withTimeToLive(Duration.ofHours(1)).withTimeout(PATIENCE);
    return subject.own(Backend.CONSUL.open(port, options));
  }
}
