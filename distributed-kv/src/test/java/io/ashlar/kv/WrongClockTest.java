package io.ashlar.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.kv.generated.Scripts;
import io.ashlar.kv.generated.SimulatedNodes;
import io.ashlar.testkit.simulation.CrashKind;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No single clock, on a node or on a client, can destroy or hide a value. */
class WrongClockTest {
  private static final Duration SESSION = Duration.ofMinutes(30);

  /** If a node without connections trusted its own clock, its tombstones would spread to all. */
  @Test
  void nodeThatStartsAloneWithAWrongClockExpiresNothing() {
    Scripts.run(
        BucketStorage.OS_BUFFERED,
        script -> {
          script.call(
              "n0", at -> at.linear().withQuorums(3, 3).putAsync("session", "eve", SESSION));
          script.nodes.founders.forEach(name -> script.stop(name, CrashKind.PROCESS_KILL));
          script.simulation.node("n2").clock().jump(Duration.ofHours(2));

          for (String name : List.of("n2", "n0", "n1")) {
            script.start(name);
            script.runFor(5_000);
          }

          assertThat(script.nodes.founders)
              .allSatisfy(name -> assertThat(script.get(name, "session")).isEqualTo("eve"));
        });
  }

  @ParameterizedTest
  @CsvSource({"client, 2", "client, -2", "n0, 2", "n0, -2"})
  void timeToLiveFollowsTheMajority(String process, int hoursAhead) {
    Scripts.run(
        BucketStorage.MEMORY,
        script -> {
          script.nodes.add(SimulatedNodes.CLIENT, script.nodes.founders);
          script.simulation.node(process).clock().jump(Duration.ofHours(hoursAhead));
          script.runFor(1_000);

          script.call(process, at -> at.linear().putAsync("session", "eve", Duration.ofSeconds(5)));

          script.runFor(4_900);
          assertThat(script.get(process, "session")).isEqualTo("eve");
          assertThat(script.get("n1", "session")).isEqualTo("eve");
          script.runFor(200);
          assertThat(script.get(process, "session")).isNull();
          assertThat(script.get("n1", "session")).isNull();
        });
  }

  @Test
  void slowClockShortensNoTimeToLiveWhileAnotherNodeIsDown() {
    Scripts.run(
        BucketStorage.OS_BUFFERED,
        script -> {
          script.stop("n2", CrashKind.PROCESS_KILL);
          script.simulation.node("n0").clock().jump(Duration.ofHours(-2));
          script.call("n0", at -> at.linear().putAsync("session", "eve", SESSION));

          script.start("n2");
          script.runFor(5_000);

          assertThat(script.get("n1", "session")).isEqualTo("eve");
        });
  }

  @Test
  void isolatedNodeWritesNoTimestampFromTheFuture() {
    Scripts.run(
        BucketStorage.MEMORY,
        script -> {
          script.simulation.network().partition(List.of("n0"), List.of("n1", "n2"));
          script.runFor(5_000);
          script.simulation.node("n0").clock().jump(Duration.ofHours(2));

          assertThatThrownBy(
                  () -> script.call("n0", at -> at.last().withQuorums(1, 1).putAsync("k", "v")))
              .hasCauseInstanceOf(ClockSkewException.class);
        });
  }

  /** A reading that comes after the check of the clock must not stay in all later timestamps. */
  @Test
  void singleWrongReadingDoesNotHideLaterWrites() {
    Scripts.run(
        BucketStorage.MEMORY,
        script -> {
          AtomicInteger readingsUntilStep = new AtomicInteger();
          InstantSource right = script.simulation.instantSource();
          script.nodes.options =
              builder ->
                  builder.clock(() ->
                      right
                          .instant()
                          .plusSeconds(readingsUntilStep.decrementAndGet() == 0 ? 7_200 : 0));
          script.restart("n2", CrashKind.PROCESS_KILL);
          for (int reading = 1; reading <= 4; reading++) {
            readingsUntilStep.set(reading);
            script.nodes.call("n2", at -> at.last().putAsync("k", "old"));
          }
          script.runFor(500);

          script.call("n0", at -> at.last().putAsync("k", "new"));

          assertThat(script.nodes.call("n1", at -> at.last().getAsync("k")))
              .isCompletedWithValue("new");
        });
  }
}
