package io.ashlar.examples.shop.standin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;
import static java.util.stream.Collectors.joining;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ashlar.examples.launcher.Assets;
import io.ashlar.examples.shop.platform.Money;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.springframework.web.util.HtmlUtils;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A payment provider and a mail server on one loopback port. Like Stripe or a mail API, both
 * execute a request once for each {@code Idempotency-Key}. Thread-safe.
 */
public final class StandIns implements AutoCloseable {
  private static final JsonMapper JSON = JsonMapper.shared();

  /** A charge, whose status is PENDING, PAID, DECLINED or REFUNDED. */
  public record Charge(long cents, String status) {}

  /** A mail that was sent. */
  public record Mail(String to, String subject) {}

  private record Reply(int status, String type, String body) {
    static Reply json(Object body) {
      return new Reply(200, "application/json", JSON.writeValueAsString(body));
    }

    static Reply page(String title, String html) {
      String page =
          """
          <!doctype html><html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">
          <title>Stand-in</title><link rel="stylesheet" href="/ashlar.css">
          <main class="card" style="display: grid; gap: 1rem; width: min(34rem, 100%% - 1rem); margin: 12vh auto; overflow-wrap: anywhere"><h1>%s</h1>%s</main>
          """
              .formatted(title, html);
      return new Reply(200, "text/html; charset=utf-8", page);
    }
  }

  private final URI shop;
  private final HttpClient client;
  private final String signingSecret = Base64.getEncoder().encodeToString(randomKey());
  private final byte[] encryptionKey = randomKey();
  private final Journal<Charge> charges;
  private final Journal<Mail> mails;
  private final Map<String, Delivery> wiretap = new ConcurrentHashMap<>();
  private final LongAdder repetitions = new LongAdder();
  private final ExecutorService threads = Executors.newFixedThreadPool(4);
  private final HttpServer server;
  private final AtomicInteger mailsToReject = new AtomicInteger();
  private volatile boolean chargesFail;

  /**
   * Starts the payment provider and the mail server.
   *
   * @param port 0 for any
   * @param client sends the webhooks to the shop
   */
  public StandIns(int port, Path directory, URI shop, HttpClient client) throws IOException {
    this.shop = shop;
    this.client = client;
    charges = new Journal<>(directory.resolve("charges.jsonl"), Charge.class);
    mails = new Journal<>(directory.resolve("mails.jsonl"), Mail.class);
    System.setProperty("sun.net.httpserver.nodelay", "true");
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 200);
    server.setExecutor(threads);
    server.createContext("/", this::serve);
    server.start();
  }

  private static byte[] randomKey() {
    byte[] key = new byte[32];
    new SecureRandom().nextBytes(key);
    return key;
  }

  /** {@return the address of both stand-ins} */
  public URI url() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
  }

  /** {@return the properties that connect a shop to these stand-ins} */
  public Map<String, String> properties() {
    return Map.of(
        "shop.notifications.url", url().toString(),
        "shop.payments.url", url().toString(),
        "shop.payments.signing-secret", signingSecret,
        "shop.payments.encryption-key", Base64.getEncoder().encodeToString(encryptionKey));
  }

  /** {@return the charges by idempotency key} */
  public Map<String, Charge> charges() {
    return charges.snapshot();
  }

  /** {@return the mails by idempotency key, oldest first} */
  public Map<String, Mail> mails() {
    return mails.snapshot();
  }

  /** {@return how many requests have repeated the key of a mail or a completed charge} */
  public long repetitions() {
    return repetitions.sum();
  }

  /** {@return an authentic webhook that reports the payment of an order} */
  public Delivery webhook(String orderId, Instant time) {
    return Delivery.of(orderId, time, signingSecret, encryptionKey);
  }

  /** Begins or ends an outage of the payment provider. */
  public void setChargesFail(boolean chargesFail) {
    this.chargesFail = chargesFail;
  }

  /** Makes the mail server fail its next requests, and returns how many failures were pending. */
  public int rejectMails(int count) {
    return mailsToReject.getAndSet(count);
  }

  private void serve(HttpExchange exchange) throws IOException {
    try (exchange) {
      Reply reply = route(exchange);
      byte[] body = reply.body().getBytes(UTF_8);
      exchange.getResponseHeaders().set("Content-Type", reply.type());
      exchange.sendResponseHeaders(reply.status(), body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private Reply route(HttpExchange exchange) throws IOException {
    String[] path = exchange.getRequestURI().getPath().split("/", 3);
    String key =
        path.length > 2
            ? path[2]
            : String.valueOf(exchange.getRequestHeaders().getFirst("Idempotency-Key"));
    byte[] body = exchange.getRequestBody().readAllBytes();
    Charge known = charges.get(key);
    Reply missing = new Reply(404, "text/plain", "not found");
    Reply down = new Reply(503, "text/plain", "down for maintenance");
    return switch (exchange.getRequestMethod() + " /" + path[1]) {
      case "POST /charges" -> chargesFail ? down : charge(key, JSON.readTree(body));
      case "POST /refunds" ->
          chargesFail ? down : Reply.json(charges.update(key, StandIns::refunded));
      case "GET /pay" -> known == null ? missing : paymentPage(known);
      case "POST /pay" -> known == null ? missing : transfer(key);
      // For the attack script, which plays an eavesdropper.
      case "GET /wiretap" -> wiretap.containsKey(key) ? Reply.json(wiretap.get(key)) : missing;
      case "POST /mails" -> mail(key, JSON.readValue(body, Mail.class));
      case "GET /ashlar.css" -> stylesheet();
      case "GET /" -> mailbox();
      default -> missing;
    };
  }

  private Reply charge(String key, JsonNode request) throws IOException {
    String status =
        switch (request.get("method").asString()) {
          case "CARD" -> "PAID";
          case "TRANSFER" -> "PENDING";
          default -> "DECLINED";
        };
    Charge first = new Charge(request.get("cents").asLong(), status);
    Charge charge =
        charges.update(
            key,
            known ->
                status.equals("PENDING") ? requireNonNullElse(known, first) : once(known, first));
    return Reply.json(Map.of("status", charge.status(), "url", url() + "/pay/" + key));
  }

  private Reply mail(String key, Mail mail) throws IOException {
    if (mailsToReject.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
      return new Reply(503, "text/plain", "down for maintenance");
    }
    return Reply.json(mails.update(key, known -> once(known, mail)));
  }

  private <V> V once(@Nullable V known, V first) {
    if (known == null) {
      return first;
    }
    repetitions.increment();
    return known;
  }

  /**
   * An unknown or pending charge is recorded as a refund of nothing, so that a delayed request
   * cannot charge it later.
   */
  private static Charge refunded(@Nullable Charge known) {
    if (known == null || known.status().equals("PENDING")) {
      return new Charge(0, "REFUNDED");
    }
    return known.status().equals("PAID") ? new Charge(known.cents(), "REFUNDED") : known;
  }

  private Reply transfer(String key) throws IOException {
    Charge charge =
        charges.update(
            key,
            known ->
                requireNonNull(known).status().equals("PENDING")
                    ? new Charge(known.cents(), "PAID")
                    : known);
    if (charge.status().equals("PAID")) {
      Delivery delivery = webhook(key, Instant.now());
      // One attempt is enough, because the shop also polls.
      CompletableFuture<?> _ =
          client
              .sendAsync(delivery.to(shop).build(), HttpResponse.BodyHandlers.discarding())
              .thenRun(() -> wiretap.put(key, delivery));
    }
    return Reply.page(
        "Payment " + charge.status().toLowerCase(Locale.ROOT),
        "<a href=\"%s/orders/%s\">Back to the shop</a>".formatted(shop, key));
  }

  private static Reply paymentPage(Charge charge) {
    String form =
        "<form method=\"post\"><button>Transfer "
            + Money.format(charge.cents())
            + "</button></form>";
    return Reply.page("The payment provider", form);
  }

  private static Reply stylesheet() throws IOException {
    try (InputStream file = Assets.open("ashlar.css")) {
      return new Reply(200, "text/css", new String(file.readAllBytes(), UTF_8));
    }
  }

  private Reply mailbox() {
    List<Mail> all = new ArrayList<>(mails().values());
    Collections.reverse(all);
    return Reply.page(
        "The latest mails",
        all.stream()
            .limit(100)
            .map(mail -> "<p>" + HtmlUtils.htmlEscape(mail.to() + ": " + mail.subject()))
            .collect(joining()));
  }

  @Override
  public void close() throws IOException {
    server.stop(0);
    threads.shutdownNow();
    charges.close();
    mails.close();
  }
}
