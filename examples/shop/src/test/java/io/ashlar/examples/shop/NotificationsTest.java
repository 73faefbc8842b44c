package io.ashlar.examples.shop;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.examples.shop.attack.Visitor;
import io.ashlar.examples.shop.attack.Visitor.Reply;
import io.ashlar.examples.shop.contract.OrderChanged;
import io.ashlar.messaging.task.TaskQueue;
import io.ashlar.messaging.task.TaskState;
import io.ashlar.spring.messaging.TransactionalOutbox;
import io.lettuce.core.RedisClient;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.transaction.support.TransactionTemplate;

@ExtendWith(RunningShop.Shared.class)
@Tag("long")
class NotificationsTest {
  private final RunningShop shop;
  private final Visitor customer;
  private final long product;
  private final TaskQueue<String> tasks;

  NotificationsTest(RunningShop shop) {
    this.shop = shop;
    customer = shop.customer();
    product = shop.newProduct(10);
    tasks =
        TaskQueue.builder(shop.context.getBean(RedisClient.class), "mails", String.class)
            .buildWithoutWorkers();
  }

  @AfterEach
  void close() {
    tasks.close();
  }

  @Test
  void unpaidOrderGetsAReminder() {
    String id = customer.order("1", product, 1_000, 1, "TRANSFER").text("id");

    eventually(() ->
        assertThat(shop.standIns.mails()).containsKeys(id + ":PAYMENT_DUE", id + ":REMINDER"));
  }

  @Test
  void mailArrivesAfterTheMailServerHasFailed() {
    shop.standIns.rejectMails(2);

    String id = customer.order("1", product, 1_000, 1, "CARD").text("id");

    eventually(() -> {
      assertThat(shop.standIns.mails()).containsKey(id + ":CONFIRMED");
      assertThat(tasks.state(id + ":CONFIRMED:0")).isEqualTo(TaskState.DONE);
    });
    assertThat(shop.standIns.rejectMails(0)).isZero();
  }

  @Test
  @Tag("long")
  void unwantedMailsAreNotSent() {
    customer
        .call("PUT", "/api/v1/preferences", Map.of("receipts", false, "reminders", false))
        .expect(200);

    String paid = customer.order("1", product, 1_000, 1, "CARD").text("id");
    String unpaid = customer.order("2", product, 1_000, 1, "TRANSFER").text("id");

    for (String key : List.of(paid + ":CONFIRMED", unpaid + ":REMINDER")) {
      eventually(() -> assertThat(tasks.state(key + ":0")).isEqualTo(TaskState.DONE));
      assertThat(shop.standIns.mails()).doesNotContainKey(key);
    }
    assertThat(customer.get("/api/v1/preferences").text("receipts")).isEqualTo("false");
  }

  @Test
  @Tag("long")
  void mailsAboveTheLimitArePostponed() {
    List<String> keys =
        IntStream.range(0, 4)
            .mapToObj(
                i -> customer.order("" + i, product, 1_000, 1, "CARD").text("id") + ":CONFIRMED")
            .toList();

    eventually(() -> {
      assertThat(keys).filteredOn(shop.standIns.mails()::containsKey).hasSize(3);
      assertThat(keys).filteredOn(key -> tasks.state(key + ":1") == TaskState.DELAYED).hasSize(1);
    });
  }

  @Test
  @Tag("long")
  void repeatedAnnouncementCausesNoSecondRequest() {
    OrderChanged change =
        new OrderChanged(
            UUID.randomUUID().toString(),
            "twice@shop.example",
            OrderChanged.Kind.CONFIRMED,
            "1 x Brick");
    announce(change);
    eventually(
        () -> assertThat(tasks.state(change.orderId() + ":CONFIRMED:0")).isEqualTo(TaskState.DONE));
    long repetitions = shop.standIns.repetitions();

    announce(change);
    announce(
        new OrderChanged(
            change.orderId(), change.customer(), OrderChanged.Kind.CANCELLED, change.items()));

    eventually(
        () -> assertThat(shop.standIns.mails()).containsKey(change.orderId() + ":CANCELLED"));
    assertThat(shop.standIns.repetitions()).isEqualTo(repetitions);
  }

  @Test
  @Tag("long")
  void preferencesHaveAPage() {
    Visitor browser = shop.visitor();
    browser.register(Map.of());

    Reply saved =
        browser.submit("/preferences", "/preferences", Map.of("reminders", "true")).expect(302);

    assertThat(browser.get(saved.header("Location")).body())
        .contains("Saved.")
        .containsOnlyOnce("checked");
  }

  private void announce(OrderChanged change) {
    TransactionalOutbox outbox = shop.context.getBean(TransactionalOutbox.class);
    shop.context
        .getBean(TransactionTemplate.class)
        .execute(transaction -> outbox.send(OrderChanged.TOPIC, change.orderId(), change));
  }
}
