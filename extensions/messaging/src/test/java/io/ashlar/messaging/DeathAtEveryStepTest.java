package io.ashlar.messaging;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.messaging.inbox.Inbox;
import io.ashlar.messaging.inbox.InboxBacklog;
import io.ashlar.messaging.inbox.Message;
import io.ashlar.messaging.outbox.Outbox;
import io.ashlar.resilience.retry.Backoff;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A service dies at each step of its relay and its inbox, and its successor at each step, too.
 *
 * <p>The classes that ship run on a real PostgreSQL. Only their connections and their bus are
 * wrapped: from the fatal step on, nothing that the service does reaches either.
 */
@Tag("server")
class DeathAtEveryStepTest {
  @RegisterExtension final Fixture test = new Fixture();

  private int orders;
  private long duplicates;

  enum Step {
    RELAY_1_FOUND_WORK,
    RELAY_2_CLAIMED,
    RELAY_3_SENT_A_PART,
    RELAY_4_SENT_ALL,
    RELAY_5_ACKNOWLEDGED,
    INBOX_1_RECEIVED,
    INBOX_2_MOVED_THE_POSITION,
    INBOX_3_HANDLER_WROTE,
    INBOX_4_READY_TO_COMMIT,
    INBOX_5_COMMITTED,
    INBOX_6_COMMITTED_THE_OFFSET,
    RETRY_1_PARKED,
    RETRY_2_HANDLER_WROTE,
    RETRY_3_REMOVED_THE_MESSAGE,
    RETRY_4_COMMITTED
  }

  @Test
  void deathAtEachStepLosesAndRepeatsNothing() {
    for (Step step : Step.values()) {
      dieAt(step);
      recoverAndCheck(step.toString());
    }
    assertThat(duplicates).isPositive();
    report(Step.values().length);
  }

  @Test
  @Tag("long")
  void deathsAtEachPairOfStepsLoseAndRepeatNothing() {
    for (Step first : Step.values()) {
      for (Step second : Step.values()) {
        dieAt(first);
        dieAt(second);
        recoverAndCheck(first + ", then " + second);
      }
    }
    report(2 * Step.values().length * Step.values().length);
  }

  private void report(int deaths) {
    System.out.printf(
        "%d deaths, %d orders: lost 0, done twice 0, duplicates recognized %d%n",
        deaths, orders, duplicates);
  }

  private void dieAt(Step step) {
    try (Service service = new Service(step)) {
      eventually(() -> {
        // A key that stays parked would never be parked again, so wait for the earlier orders.
        if (!service.isDead && test.number("SELECT count(*) FROM effects") == orders) {
          placeOrders();
        }
        assertThat(service.isDead).as("reached %s", step).isTrue();
      });
    }
  }

  /** Places four orders of two customers, one of which fails at its first attempt. */
  private void placeOrders() {
    try (Outbox writer =
        Outbox.builder(test.database(), test.bus(), "shop").withoutRelay().build()) {
      test.send(writer, order('a', ""), order('b', "!"), order('a', ""), order('b', ""));
    }
  }

  private String order(char customer, String mark) {
    return "%c%06d%s".formatted(customer, orders++, mark);
  }

  private void recoverAndCheck(String deaths) {
    try (Service service = new Service(null)) {
      eventually(() -> {
        assertThat(service.outbox.backlog().messages()).as(deaths).isZero();
        assertThat(service.inbox.lag()).as(deaths).isZero();
        assertThat(service.inbox.backlog()).as(deaths).isEqualTo(new InboxBacklog(0, 0, 0, 0));
      });
    }
    List<String> effects = test.effects();
    assertThat(effects.size()).as(deaths).isEqualTo(orders).isEqualTo(Set.copyOf(effects).size());
    assertThat(effects.stream().filter(effect -> effect.startsWith("a"))).as(deaths).isSorted();
    assertThat(effects.stream().filter(effect -> effect.startsWith("b"))).as(deaths).isSorted();
  }

  /** A relay and an inbox that die at a step, or never if that is null. */
  private final class Service implements AutoCloseable {
    /** A dead process's transaction rolls back, and its group membership ends. */
    private static final Set<String> AFTER_DEATH =
        Set.of("close", "rollback", "setAutoCommit", "toString");

    final Step fatal;
    final Outbox outbox;
    final Inbox inbox;
    volatile boolean isDead;
    volatile boolean hasReceived;

    /** The step that the commit of this thread's transaction is, if any. */
    final ThreadLocal<Step> commit = new ThreadLocal<>();

    Service(Step fatal) {
      DataSource database = mortal(DataSource.class, test.database(), "");
      Bus bus = mortal(Bus.class, test.bus(), "");
      // Holding the monitor keeps the threads from dying before both parts have started.
      synchronized (this) {
        this.fatal = fatal;
        outbox =
            Outbox.builder(database, this::send, "shop")
                .lease(Duration.ofMillis(20))
                .pollInterval(Duration.ofMillis(4))
                .build();
        inbox =
            Inbox.builder(database, bus, "orders", "billing")
                .backoff(Backoff.none())
                .build(String.class, this::handle);
      }
    }

    void handle(Connection connection, Message<String> message) throws Exception {
      Fixture.record(connection, message);
      reach(message.attempt() == 1 ? Step.INBOX_3_HANDLER_WROTE : Step.RETRY_2_HANDLER_WROTE);
      if (message.payload().endsWith("!") && message.attempt() == 1) {
        throw new IOException("the first attempt fails");
      }
    }

    void send(String topic, List<Envelope> envelopes) {
      reach(Step.RELAY_2_CLAIMED);
      test.bus().send(topic, envelopes.subList(0, envelopes.size() / 2));
      reach(Step.RELAY_3_SENT_A_PART);
      test.bus().send(topic, envelopes);
      reach(Step.RELAY_4_SENT_ALL);
    }

    void reach(Step step) {
      if (step != null) {
        synchronized (this) {
          isDead |= step == fatal;
        }
      }
      if (isDead) {
        throw new IllegalStateException("dead");
      }
    }

    <T> T mortal(Class<T> type, T target, String sql) {
      InvocationHandler handler =
          (proxy, method, arguments) -> {
            String name = method.getName();
            if (!AFTER_DEATH.contains(name)) {
              reach(sql.contains("ashlar_outbox_claim") ? Step.RELAY_1_FOUND_WORK : null);
            }
            Object result;
            try {
              result =
                  method.invoke(
                      target,
                      name.equals("poll") ? new Object[] {Duration.ofMillis(2)} : arguments);
            } catch (InvocationTargetException e) {
              throw e.getCause();
            }
            return after(name, sql, arguments, result, target);
          };
      return type.cast(
          Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {type}, handler));
    }

    Object after(String method, String sql, Object[] arguments, Object result, Object target) {
      switch (method) {
        case "getConnection":
          return mortal(Connection.class, (Connection) result, "");
        case "prepareStatement":
          return mortal(PreparedStatement.class, (PreparedStatement) result, (String) arguments[0]);
        case "subscribe":
          return mortal(Subscription.class, (Subscription) result, "");
        case "poll":
          hasReceived |= !((List<?>) result).isEmpty();
          reach(((List<?>) result).isEmpty() ? null : Step.INBOX_1_RECEIVED);
          break;
        case "execute", "executeQuery":
          reach(stepOf(sql));
          break;
        case "commit":
          Step step =
              target instanceof Subscription && hasReceived
                  ? Step.INBOX_6_COMMITTED_THE_OFFSET
                  : commit.get();
          commit.remove();
          reach(step);
          break;
        default:
          break;
      }
      return result;
    }

    Step stepOf(String sql) {
      if (sql.contains("ashlar_outbox_acknowledge")) {
        return Step.RELAY_5_ACKNOWLEDGED;
      } else if (sql.contains("ashlar_inbox_advance")) {
        commit.set(Step.INBOX_5_COMMITTED);
        return Step.INBOX_2_MOVED_THE_POSITION;
      } else if (sql.equals("SELECT 1") && commit.get() == Step.INBOX_5_COMMITTED) {
        return Step.INBOX_4_READY_TO_COMMIT;
      } else if (sql.contains("INSERT INTO ashlar_inbox_parked")) {
        return Step.RETRY_1_PARKED;
      } else if (sql.contains("DELETE FROM ashlar_inbox_held")) {
        commit.set(Step.RETRY_4_COMMITTED);
        return Step.RETRY_3_REMOVED_THE_MESSAGE;
      }
      return null;
    }

    @Override
    public void close() {
      inbox.close();
      outbox.close();
      duplicates += inbox.stats().duplicates();
    }
  }
}
