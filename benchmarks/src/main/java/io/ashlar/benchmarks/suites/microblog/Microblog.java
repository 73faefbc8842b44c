package io.ashlar.benchmarks.suites.microblog;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.benchmarks.harness.MeasurementException;
import io.ashlar.benchmarks.suites.examples.Prompt;
import io.ashlar.benchmarks.suites.shop.Lines;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import javax.net.SocketFactory;

/** A microblog that its script {@code start} runs, and the requests of its users. */
final class Microblog {
  static final int READERS = 1_000;
  static final int WRITERS = 200;

  private static final String TEXT = "text=" + "Sixteen+letters.".repeat(8);
  private static final Pattern ID = Pattern.compile("\"id\":\"(\\d+)\"");

  /** A user who posts at fixed intervals. */
  record Author(String name, int posts, Duration interval, Duration delay) {}

  final boolean optimizes;

  private final Prompt prompt;
  private final int port;
  private final Lines lines;
  private final Map<String, String> tokens = new HashMap<>();

  /**
   * Starts the system, which ends with this JVM at the latest, and fills the timelines of its
   * readers.
   *
   * @param optimizes whether its JVMs have the optimizing compiler, which the script turns off
   */
  Microblog(Path start, Path jdk, Path scratch, boolean optimizes)
      throws IOException, InterruptedException {
    ProcessBuilder builder = new ProcessBuilder(start.toString());
    builder.environment().putAll(Map.of("JAVA_HOME", jdk.toString(), "PORT", "18200", "LOAD", "0"));
    this.optimizes = optimizes;
    if (optimizes) {
      builder
          .environment()
          .put(
              "JAVA_OPTIONS",
              "-Xms256m -Xmx512m -Xmn100m -XX:+UseSerialGC -XX:+UseTransparentHugePages");
    }
    prompt = new Prompt(builder, Duration.ofHours(2));
    Runtime.getRuntime().addShutdownHook(new Thread(prompt::close));
    port = (int) prompt.awaitNumber("The site: http://localhost:(\\d+)");
    lines = new Lines(SocketFactory.getDefault(), port);
    Path file = Files.createDirectories(scratch).resolve("microblog-tokens").toAbsolutePath();
    prompt.type("audience " + file).await("written");
    Files.readAllLines(file)
        .forEach(line -> tokens.put(line.split(" ", 2)[0], line.split(" ", 2)[1]));
    for (int i = 0; i < 4; i++) {
      postAsEachWriter();
    }
  }

  void stop() {
    prompt.close();
  }

  /** Waits for the delivery of each post, which also warms the write path up. */
  void postAsEachWriter() throws IOException, InterruptedException {
    for (int first = 1; first <= WRITERS; first += 20) {
      deliver(
          IntStream.range(first, first + 20)
              .mapToObj(n -> new Author("writer-" + n, 1, Duration.ZERO, Duration.ZERO))
              .toList());
    }
  }

  void setThreshold(String followers) throws IOException {
    prompt.type("threshold " + followers).await("the threshold is");
  }

  /** Reads first pages for two seconds. Twice a second, a request is a post to 100 followers. */
  Lines.Result readTimelines(double perSecond) throws IOException, InterruptedException {
    return lines.run(
        32,
        perSecond,
        (int) (2 * perSecond),
        i ->
            i % (int) (perSecond / 2) == (int) (perSecond / 4)
                ? post("writer-" + any(WRITERS))
                : feedOf("reader-" + any(READERS)),
        reply ->
            reply.status() == 200
                && (!reply.body().startsWith("{\"posts") || isFullPage(reply.body())));
  }

  private static boolean isFullPage(String body) {
    int posts = 0;
    for (int at = body.indexOf('{', 1); at >= 0; at = body.indexOf('{', at + 1)) {
      posts++;
    }
    return posts == 20 && body.endsWith("\"degraded\":false}");
  }

  private static int any(int count) {
    return 1 + ThreadLocalRandom.current().nextInt(count);
  }

  /**
   * Lets authors post at the same time. Returns the milliseconds from the time at which each post
   * was due until the site announced its delivery, for each author.
   */
  List<double[]> deliver(List<Author> authors) throws IOException, InterruptedException {
    ExecutorService threads = Executors.newFixedThreadPool(authors.size());
    AtomicLong begin = new AtomicLong();
    CyclicBarrier allListen = new CyclicBarrier(authors.size(), () -> begin.set(System.nanoTime()));
    try {
      List<Future<double[]>> running =
          authors.stream()
              .map(author -> threads.submit(() -> deliver(author, allListen, begin)))
              .toList();
      List<double[]> millis = new ArrayList<>();
      for (Future<double[]> one : running) {
        millis.add(one.get());
      }
      return millis;
    } catch (ExecutionException e) {
      throw new IOException(e.getCause());
    } finally {
      threads.shutdownNow();
    }
  }

  /** The author's own stream announces a post when a majority has it for every follower. */
  private double[] deliver(Author author, CyclicBarrier allListen, AtomicLong begin)
      throws Exception {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(120_000);
      socket
          .getOutputStream()
          .write(
              Lines.request("GET", "/live", headers(author.name, "text/event-stream"), "")
                  .getBytes(UTF_8));
      BufferedReader events =
          new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
      awaitEvent(events, 0);
      allListen.await(2, TimeUnit.MINUTES);
      double[] millis = new double[author.posts];
      for (int i = 0; i < millis.length; i++) {
        long due = begin.get() + author.delay.plus(author.interval.multipliedBy(i)).toNanos();
        TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
        awaitEvent(events, idIn(lines.call(post(author.name))));
        millis[i] = (System.nanoTime() - due) / 1e6;
      }
      return millis;
    }
  }

  private static void awaitEvent(BufferedReader events, long id) throws IOException {
    for (String line = events.readLine(); line != null; line = events.readLine()) {
      if (line.matches("data: \\d+") && Long.parseLong(line.substring(6)) >= id) {
        return;
      }
    }
    throw new EOFException("the stream ended before the post " + id);
  }

  /** Checks that an announcement is true: all followers have the columnist's newest post. */
  void checkSubscribers() throws IOException, InterruptedException {
    long newest =
        idIn(
            lines.call(
                Lines.request(
                    "GET",
                    "/users/the-columnist?size=1",
                    headers("the-columnist", "application/json"),
                    "")));
    Lines.Result result =
        lines.run(
            8,
            1_000,
            READERS,
            i -> feedOf("subscriber-" + (i + 1)),
            reply -> reply.body().contains("\"" + newest + "\""));
    if (result.failed() > 0) {
      throw new MeasurementException(result.failed() + " followers lack an announced post");
    }
  }

  private static long idIn(Lines.Reply reply) throws IOException {
    Matcher id = ID.matcher(reply.body());
    if (!id.find()) {
      throw new IOException("no post in " + reply);
    }
    return Long.parseLong(id.group(1));
  }

  private String feedOf(String user) {
    return Lines.request("GET", "/", headers(user, "application/json"), "");
  }

  private String post(String user) {
    String form =
        "Content-Type: application/x-www-form-urlencoded\r\nContent-Length: "
            + TEXT.length()
            + "\r\n";
    return Lines.request("POST", "/posts", headers(user, "application/json") + form, "") + TEXT;
  }

  private String headers(String user, String type) {
    return "Accept: " + type + "\r\nAuthorization: Bearer " + tokens.get(user) + "\r\n";
  }
}
