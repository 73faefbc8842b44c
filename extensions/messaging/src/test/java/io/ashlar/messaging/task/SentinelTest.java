package io.ashlar.messaging.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.ashlar.messaging.MessagingException;
import io.ashlar.testkit.redis.RedisServer;
import io.ashlar.testkit.redis.SentinelGroup;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.sync.RedisCommands;
import java.util.List;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A queue behind Sentinel, whose operator runs a planned failover. */
@Tag("long")
@Timeout(120)
class SentinelTest {
  @AutoClose private final SentinelGroup group = SentinelGroup.startOrSkip();

  @Test
  void submissionsFollowAFailover() {
    try (RedisClient client = RedisClient.create(group.uri());
        TaskQueue<String> queue = queue(client)) {
      assertAllSurvive(group.failOverDuring(submitTo(queue)));
    }
  }

  @Test
  void submissionsFollowAFailoverWithTheUserOfSentinelsManual() {
    group.addApplicationUser("app", "secret");
    RedisURI uri = RedisURI.create(group.uri());
    uri.getSentinels().getFirst().setAuthentication("app", "secret");

    try (RedisClient client = RedisClient.create(uri);
        TaskQueue<String> queue = queue(client)) {
      assertAllSurvive(group.failOverDuring(submitTo(queue)));
    }
  }

  @Test
  void submissionsFollowAFailoverWhileTheFirstSentinelHangs() {
    RedisServer first = group.addSentinel();
    try (RedisClient client = RedisClient.create(group.uri());
        TaskQueue<String> queue = queue(client)) {
      first.suspend();

      assertAllSurvive(group.failOverDuring(submitTo(queue)));
    }
  }

  @Test
  void queueStartsWhileTheFirstSentinelIsDown() {
    group.addSentinel().kill();

    try (RedisClient client = RedisClient.create(group.uri());
        TaskQueue<String> queue = queue(client)) {
      assertThat(queue.submit("x").isNew()).isTrue();
    }
  }

  @Test
  void submissionsLeaveASentinelThatNamesAReplica() {
    group.addStaleSentinel();

    try (RedisClient client = RedisClient.create(group.uri());
        TaskQueue<String> queue = queue(client)) {
      await().atMost(RedisServer.TIME_LIMIT).until(() -> submitTo(queue).test(1));
    }
  }

  @Test
  void noTaskIsLostIfTheOperatorPausesWritesBeforeTheFailover() {
    try (RedisClient client = RedisClient.create(group.uri());
        TaskQueue<String> queue = queue(client)) {
      assertAllSurvive(group.pauseAndFailOverDuring(submitTo(queue)));
    }
  }

  @Test
  void queueDoesNotStartIfNoSentinelNamesThePrimary() {
    try (RedisClient client = RedisClient.create(group.uri().replace("#main", "#misspelled"))) {
      assertThatThrownBy(() -> queue(client))
          .isInstanceOf(MessagingException.class)
          .hasMessageContaining("knows no primary named misspelled");
    }
  }

  private static TaskQueue<String> queue(RedisClient client) {
    return TaskQueue.builder(client, "mail", String.class).buildWithoutWorkers();
  }

  private static IntPredicate submitTo(TaskQueue<String> queue) {
    return number ->
        catchThrowable(() -> queue.submit("x", TaskOptions.ofDefaults().withId("t" + number)))
            == null;
  }

  private void assertAllSurvive(List<Integer> acknowledged) {
    try (RedisClient promoted = RedisClient.create(group.replica().uri())) {
      RedisCommands<String, String> commands = promoted.connect().sync();
      assertThat(acknowledged)
          .allMatch(number -> commands.exists("ashlar:tasks:1:{mail}:task:t" + number) == 1);
    }
  }
}
