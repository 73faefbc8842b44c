package io.ashlar.examples.course.homework;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IdempotentConsumerTest {
  private Set<String> committedIds = Set.of();
  private long committedCents;

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6})
  void creditsEachPaymentOnce(int fatalCall) {
    for (String id : List.of("payment-1", "payment-2", "payment-1")) {
      assertThat(new Delivery(fatalCall).run(id) || new Delivery(Integer.MAX_VALUE).run(id))
          .withFailMessage("Acknowledge every message, even a duplicate, or it returns forever.")
          .isTrue();
    }

    assertThat(committedCents)
        .as(
            "Two payments of 30 cents, one of them sent twice, with a crash before call %d",
            fatalCall)
        .isEqualTo(60);
  }

  @Test
  void creditsTheAmountOfTheMessage() {
    new IdempotentConsumer().handle("payment-1", 1_999, new Delivery(Integer.MAX_VALUE), () -> {});

    assertThat(committedCents).as("One payment of 1,999 cents").isEqualTo(1_999);
  }

  private static final class Crash extends Error {
    private static final long serialVersionUID = 1;
  }

  /** One delivery to a new consumer, which dies before a chosen call. */
  private final class Delivery implements IdempotentConsumer.Database {
    private final Set<String> ids = new HashSet<>(committedIds);
    private long balance = committedCents;
    private int callsUntilCrash;
    private boolean isAcknowledged;

    Delivery(int fatalCall) {
      callsUntilCrash = fatalCall;
    }

    /** Returns whether the consumer has acknowledged the message. */
    boolean run(String id) {
      try {
        new IdempotentConsumer().handle(id, 30, this, this::acknowledge);
      } catch (Crash expected) {
        // The uncommitted changes disappear with this object.
      }
      return isAcknowledged;
    }

    @Override
    public boolean insertId(String messageId) {
      crashIfDue();
      return ids.add(messageId);
    }

    @Override
    public void credit(long cents) {
      crashIfDue();
      balance += cents;
    }

    @Override
    public void commit() {
      crashIfDue();
      committedIds = Set.copyOf(ids);
      committedCents = balance;
    }

    private void acknowledge() {
      crashIfDue();
      isAcknowledged = true;
    }

    private void crashIfDue() {
      if (--callsUntilCrash <= 0) {
        throw new Crash();
      }
    }
  }
}
