package io.ashlar.examples.shop.attack;

import io.ashlar.examples.shop.standin.Delivery;
import io.ashlar.resilience.Deadline;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;
import tools.jackson.databind.json.JsonMapper;

/** The people in the attacks, who are registered when they are first needed. Not thread-safe. */
final class Scene {
  /** A user with a session in a browser, and a token. */
  record Customer(String email, Visitor browser, String token) {
    Visitor api() {
      return browser.withToken(token);
    }
  }

  private final Visitor anonymous;
  private final Map<String, Customer> customers = new HashMap<>();

  Scene(Visitor anonymous) {
    this.anonymous = anonymous;
  }

  Visitor stranger() {
    return anonymous.stranger();
  }

  Customer victim() {
    return customers.computeIfAbsent("victim", role -> register());
  }

  Customer attacker() {
    return customers.computeIfAbsent("attacker", role -> register());
  }

  private Customer register() {
    Visitor browser = stranger();
    String email = browser.register(Map.of());
    return new Customer(email, browser, browser.grant().text("access_token"));
  }

  /** Places an order of the victim, and returns it once it awaits its payment. */
  Visitor.Reply unpaidOrder() {
    Visitor api = victim().api();
    String path =
        api.order(UUID.randomUUID().toString(), 6, 8_900, 1, "TRANSFER")
            .expect(201)
            .header("Location");
    return await(() -> api.get(path), order -> !order.text("paymentUrl").isEmpty());
  }

  /** Pays an order, and returns its webhook as an eavesdropper has recorded it. */
  Delivery recordWebhook() {
    String payment = unpaidOrder().text("paymentUrl");
    stranger().post(payment, Map.of()).expect(200);
    Visitor.Reply tap =
        await(
            () -> stranger().get(payment.replace("/pay/", "/wiretap/")),
            reply -> reply.status() == 200);
    return JsonMapper.shared().readValue(tap.body(), Delivery.class);
  }

  static <T> T await(Supplier<T> probe, Predicate<T> isDone) {
    Deadline deadline = Deadline.after(Duration.ofMinutes(1));
    for (T value = probe.get(); !deadline.hasPassed(); value = probe.get()) {
      if (isDone.test(value)) {
        return value;
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
    }
    throw new IllegalStateException("the preparation has not finished within a minute");
  }
}
