package example;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.process.ChildJvm;
import io.ashlar.testkit.redis.RedisServer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the program of the README. */
@Tag("server")
class LoginsTest {
  @Test
  void secondProcessSharesTheLimitOfTheFirst() {
    try (RedisServer server = RedisServer.startOrSkip()) {
      assertThat(run(server)).containsExactly("allowed", "allowed", "allowed", "rejected");
      assertThat(run(server)).containsExactly("rejected", "rejected", "rejected", "rejected");
    }
  }

  private static List<String> run(RedisServer server) {
    try (ChildJvm program = ChildJvm.builder(Logins.class).arguments(server.uri()).start()) {
      program.awaitSuccess();
      return program.acknowledged();
    }
  }
}
