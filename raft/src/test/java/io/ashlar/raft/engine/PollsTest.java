package io.ashlar.raft.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.raft.StateMachine;
import io.ashlar.raft.StatelessMachine;
import io.ashlar.raft.client.SelectivePoll;
import io.ashlar.raft.wire.Reply;
import io.ashlar.raft.wire.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PollsTest {
  /** Encoding one large value for each of 20,000 watches would stall all commands. */
  @Test
  void oneChangeThatWakesManyWatchesEncodesOnlyAFewResults() {
    AtomicBoolean hasChanged = new AtomicBoolean();
    AtomicInteger encoded = new AtomicInteger();
    byte[] large = new byte[1 << 20];
    StateMachine machine =
        new StatelessMachine() {
          @Override
          public byte[] apply(long index, byte[] command) {
            return command;
          }

          @Override
          public Supplier<byte[]> poll(byte[] query) {
            return () -> {
              if (!hasChanged.get()) {
                return null;
              }
              encoded.incrementAndGet();
              return large;
            };
          }
        };
    Polls polls = new Polls();
    List<Reply.Status> replies = new ArrayList<>();
    IntStream.range(0, 100)
        .forEach(watch ->
            polls.start(
                machine, Request.Kind.QUERY, new byte[1], reply -> replies.add(reply.status())));

    hasChanged.set(true);
    polls.evaluate();

    assertThat(encoded).hasValue(5);
    assertThat(replies).hasSize(100).containsOnly(Reply.Status.OK, Reply.Status.BUSY);
  }

  @Test
  void changeEvaluatesOnlyTheSelectivePollsThatItHasWoken() {
    List<CountingPoll> started = new ArrayList<>();
    StateMachine machine =
        new StatelessMachine() {
          @Override
          public byte[] apply(long index, byte[] command) {
            return command;
          }

          @Override
          public Supplier<byte[]> poll(byte[] query) {
            started.add(new CountingPoll());
            return started.get(started.size() - 1);
          }
        };
    Polls polls = new Polls();
    List<Reply.Status> replies = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      polls.start(machine, Request.Kind.QUERY, new byte[1], reply -> replies.add(reply.status()));
    }

    started.get(0).result = new byte[1];
    started.get(0).wake.run();
    started.get(1).wake.run();
    polls.evaluate();
    polls.evaluate();

    assertThat(started).extracting(poll -> poll.evaluations).containsExactly(2, 2, 1);
    assertThat(replies).containsExactly(Reply.Status.OK);

    IntStream.range(0, 4).forEach(check -> polls.check());

    assertThat(replies)
        .containsExactly(Reply.Status.OK, Reply.Status.PENDING, Reply.Status.PENDING);
    assertThat(started).allMatch(poll -> poll.wake == null);
    assertThat(polls.isEmpty()).isTrue();
  }

  private static final class CountingPoll implements SelectivePoll {
    byte[] result;
    Runnable wake;
    int evaluations;

    @Override
    public byte[] get() {
      evaluations++;
      return result;
    }

    @Override
    public void subscribe(Runnable wake) {
      this.wake = wake;
    }

    @Override
    public void unsubscribe() {
      wake = null;
    }
  }
}
