package io.ashlar.contracts.threads;

import io.ashlar.conventions.AnyThreadContract;
import io.ashlar.conventions.BlockingCall;
import java.util.stream.Stream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/**
 * The rules of {@code docs/threads.md}, for the blocking calls of the libraries. The gRPC adapter,
 * messaging, coordination and the Spring Boot starter each have a test of the same name, for the
 * calls that need their own dependencies or fixtures.
 */
class AnyThreadContractTest {
  @Nested
  class Embedded extends AnyThreadContract {
    @Override
    protected Stream<BlockingCall> calls() {
      return Stream.of(Library.values())
          .filter(library -> !library.needsRedis())
          .map(Library::blockingCall);
    }
  }

  @Nested
  @Tag("server")
  class RedisAdapters extends AnyThreadContract {
    @Override
    protected Stream<BlockingCall> calls() {
      return Stream.of(Library.values()).filter(Library::needsRedis).map(Library::blockingCall);
    }
  }

  @Nested
  @Tag("server")
  @Tag("long")
  class Sharding extends AnyThreadContract {
    @Override
    protected Stream<BlockingCall> calls() {
      return ShardingCalls.all();
    }
  }
}
