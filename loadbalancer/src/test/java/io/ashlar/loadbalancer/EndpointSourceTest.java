package io.ashlar.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.call.SharedThreads;
import io.ashlar.testkit.simulation.Simulation;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EndpointSourceTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final Simulation simulation = Simulation.of(1);
  private final ScheduledExecutorService scheduler = simulation.executor();
  private final List<List<Endpoint>> told = new ArrayList<>();

  @Test
  void pollsAFileForChanges(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("stock");
    Files.writeString(
        file,
        """
        # two of them
        a   10.0.0.1:8080          weight=5 zone=eu-1 disk=ssd

        b   [2001:db8::2]:8081     priority=1
        """);
    EndpointSource.Subscription subscription =
        EndpointSource.file(file, MINUTE, scheduler).subscribe(told::add);

    Endpoint a =
        Endpoint.of("a", "10.0.0.1", 8080)
            .withWeight(5)
            .withZone("eu-1")
            .withMetadata(Map.of("disk", "ssd"));
    Endpoint b = Endpoint.of("b", "[2001:db8::2]", 8081).withPriority(1);
    assertThat(told).containsExactly(List.of(a, b));

    Files.writeString(file, "a 10.0.0.1:8080 weight=5 zone=eu-1 disk=ssd");
    simulation.runFor(MINUTE.multipliedBy(3));
    assertThat(told).as("told of changes only").containsExactly(List.of(a, b), List.of(a));

    subscription.close();
    Files.writeString(file, "c 10.0.0.3:8080");
    simulation.runFor(MINUTE.multipliedBy(3));
    assertThat(told).hasSize(2);
  }

  @Test
  void keepsTheLastGoodListWhenAFileIsBrokenOrEmpty(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("stock");
    Files.writeString(file, "a 10.0.0.1:8080");
    EndpointSource.file(file, MINUTE, scheduler).subscribe(told::add);

    for (String content : List.of("", "a 10.0.0.1", "a 10.0.0.1:80 heavy", "a", "a x:1 weight=b")) {
      Files.writeString(file, content);
      simulation.runFor(MINUTE);
    }
    Files.delete(file);
    simulation.runFor(MINUTE);

    assertThat(told).hasSize(1);
  }

  @Test
  void requiresAValidInitialList(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("stock");
    EndpointSource source = EndpointSource.file(file, MINUTE, scheduler);
    assertThatExceptionOfType(LoadBalancerException.class)
        .isThrownBy(() -> source.subscribe(told::add))
        .withMessageContaining("stock")
        .withCauseInstanceOf(IOException.class);

    Files.writeString(file, "# nobody\n");
    assertThatExceptionOfType(LoadBalancerException.class)
        .isThrownBy(() -> source.subscribe(told::add))
        .withMessageContaining("no endpoints");

    Files.writeString(file, "\na 10.0.0.1:8080 weight=-1\n");
    assertThatExceptionOfType(LoadBalancerException.class)
        .isThrownBy(() -> source.subscribe(told::add))
        .withMessageContaining("line 2")
        .withMessageContaining("weight=-1");
  }

  @Test
  void optionsIgnoreCaseAndTheFileMustBeSmallAndInUtf8(@TempDir Path saved) throws IOException {
    Path list = Files.writeString(saved.resolve("list"), "a a:80 Weight=0 ZONE=é");
    assertThat(new EndpointFile(list).call())
        .containsExactly(Endpoint.of("a", "a", 80).withWeight(0).withZone("é"));

    Files.writeString(list, "a a:80 zone=é", StandardCharsets.ISO_8859_1);
    assertThatThrownBy(new EndpointFile(list)::call).hasMessageContaining("list is not in UTF-8");

    Files.write(list, new byte[17 << 20]);
    assertThatThrownBy(new EndpointFile(list)::call).hasMessageContaining("larger than 16 MiB");
  }

  @Test
  void noBreakSpaceSeparatesOptions(@TempDir Path saved) throws IOException {
    Path list = Files.writeString(saved.resolve("list"), "a a:80 zone=eu\u00a0weight=0\u00a0");

    assertThat(new EndpointFile(list).call())
        .containsExactly(Endpoint.of("a", "a", 80).withWeight(0).withZone("eu"));
  }

  /** Every rejection names the file, the line and the reason. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "b order_service:8080             | ",
        "b stock-1.example.:8080          | ",
        "b [2001:db8::2]:8080 weight=0    | ",
        "b [fe80::1%eth0]:8080            | ",
        "b münchen.example:8080 zone=     | ",
        "a 10.0.0.2:8080                  | an earlier line has the id a",
        "b 10.0.0.2                       | address 10.0.0.2 is not host:port",
        "b 10.0.0.2:0                     | port 0 of 10.0.0.2:0, must be 1 to 65535",
        "b 10.0.0.2:65536                 | port 65536",
        "b 2001:db8::2:8080               | is not host:port",
        "b http://stock:8080              | is not host:port",
        "b user@stock:8080                | is not host:port",
        "b stock:8080 tags=a,b=c          | ",
        "b stock:8080 zone=eu,weight=0    | separate the options in zone=eu,weight=0 by spaces",
        "b stock:8080 zone=eu, weight=0   | separate the options in zone=eu, by spaces",
        "b stock:8080 Weight=0 weight=1   | option weight appears twice",
        "b stock:8080 zone=\"eu\"          | without quotation marks",
        "b stock:8080 zone=“eu”           | without quotation marks",
        "b stock:8080 \"zone=eu\"          | without quotation marks",
        "b stock:8080 zone=eu#old         | write zone=eu#old without",
        "b stock:8080 zone=eu\u200b        | invisible characters",
        "b stock:8080 wieght=0            | did you mean weight?",
        "b stock:8080 height=3 note=it's  | ",
        "b stock:8080 heavy               | option heavy is not name=value",
        "b stock:8080 weight=x            | weight=x is not a whole number",
        "b stock:8080 weight=1 weight=2   | option weight appears twice",
        "b stock:8080 weight=65536        | weight=65536",
        "b                                | needs an id and an address",
      })
  void parsesALineOrExplainsWhyItIsInvalid(String line, String reason, @TempDir Path folder)
      throws IOException {
    Path file = folder.resolve("stock");
    Files.writeString(file, "\ufeffa 10.0.0.1:8080\n" + line + "\n");
    EndpointSource source = EndpointSource.file(file, MINUTE, scheduler);

    if (reason == null) {
      source.subscribe(told::add);
      assertThat(told.get(0)).extracting(Endpoint::id).containsExactly("a", "b");
    } else {
      assertThatExceptionOfType(LoadBalancerException.class)
          .isThrownBy(() -> source.subscribe(told::add))
          .withMessageContaining("stock, line 2: ")
          .withMessageContaining(reason);
    }
  }

  @Test
  void readsAFileAgainEvenIfLoggingFails(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("stock");
    Files.writeString(file, "a 10.0.0.1:8080");
    EndpointSource.file(file, MINUTE, scheduler).subscribe(told::add);

    Files.writeString(file, "");
    BrokenLog.during(EndpointSource.class, () -> simulation.runFor(MINUTE));
    Files.writeString(file, "b 10.0.0.2:8080");
    simulation.runFor(MINUTE);

    assertThat(told).hasSize(2);
  }

  /** Fails if an empty result is passed on: then a name server's fault is an outage. */
  @Test
  void ignoresAnEmptyDnsResponse() throws UnknownHostException {
    InetAddress first = InetAddress.getByName("10.0.0.1");
    InetAddress second = InetAddress.getByName("10.0.0.2");
    List<InetAddress[]> responses =
        new ArrayList<>(
            List.of(
                new InetAddress[] {first, second},
                new InetAddress[] {}, // nobody
                new InetAddress[] {second, first}, // the same in another order
                new InetAddress[] {second}));
    HostLookup lookup = new HostLookup("stock.example", 80, host -> responses.remove(0));

    new PolledSource("the DNS", lookup, MINUTE, scheduler).subscribe(told::add);
    simulation.runFor(MINUTE.multipliedBy(5)); // the fifth fails

    assertThat(told).hasSize(2);
    assertThat(told.get(0)).extracting(Endpoint::id).containsExactly("10.0.0.1:80", "10.0.0.2:80");
    assertThat(told.get(1)).extracting(Endpoint::id).containsExactly("10.0.0.2:80");
  }

  /** With {@code jdk.net.hosts.file}, the JDK returns an address as often as it is listed. */
  @Test
  void addressThatIsListedTwiceIsOneEndpoint() throws UnknownHostException {
    InetAddress address = InetAddress.getByName("10.0.0.1");
    HostLookup lookup =
        new HostLookup("stock.example", 80, host -> new InetAddress[] {address, address});

    assertThat(lookup.call()).hasSize(1);
  }

  @Test
  void shortFormsReportTheFirstListImmediately(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("stock"), "a 10.0.0.1:8080");

    EndpointSource.file(file).subscribe(told::add).close();
    EndpointSource.dns("127.0.0.1", 80).subscribe(told::add).close();

    assertThat(told).map(list -> list.get(0).id()).containsExactly("a", "127.0.0.1:80");
  }

  @Test
  void hangingLookupDoesNotStallTheSharedTimer() throws Exception {
    AtomicInteger lookups = new AtomicInteger();
    CountDownLatch hanging = new CountDownLatch(1);
    CountDownLatch released = new CountDownLatch(1);
    Callable<List<Endpoint>> lookup =
        () -> {
          if (lookups.incrementAndGet() > 1) {
            hanging.countDown();
            released.await();
          }
          return List.of(Endpoint.of("a", "a", 1));
        };
    EndpointSource.Subscription subscription =
        new PolledSource("slow", lookup, Duration.ofNanos(1), SharedThreads.TIMER)
            .subscribe(told::add);
    try {
      assertThat(hanging.await(1, TimeUnit.MINUTES)).isTrue();

      Future<?> timeout = SharedThreads.TIMER.schedule(() -> {}, 1, TimeUnit.NANOSECONDS);

      assertThat(timeout).succeedsWithin(MINUTE);
      assertThat(lookups).as("lookups do not pile up").hasValue(2);
    } finally {
      subscription.close();
      released.countDown();
    }
  }

  @Test
  void looksUpAHost() {
    EndpointSource.dns("127.0.0.1", 80, MINUTE, scheduler).subscribe(told::add);

    assertThat(told.get(0)).extracting(Endpoint::id).containsExactly("127.0.0.1:80");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> EndpointSource.dns("127.0.0.1", 80, Duration.ZERO, scheduler))
        .withMessageContaining("interval=PT0S");
  }

  /**
   * Fails if it is subscribed first: each balancer that cannot be built then stays indefinitely.
   */
  @Test
  void forgetsAListenerThatRejectsTheFirstList() {
    EndpointFeed feed = new EndpointFeed(List.of());

    assertThatIllegalStateException()
        .isThrownBy(() ->
            feed.subscribe(list -> {
              told.add(list);
              throw new IllegalStateException("no good");
            }));
    feed.publish(List.of(Endpoint.of("a", "a", 1)));

    assertThat(told).hasSize(1);
  }

  @Test
  void feedNotifiesUntilTheSubscriptionIsClosed() {
    EndpointFeed feed = new EndpointFeed(List.of());
    EndpointSource.Subscription subscription = feed.subscribe(told::add);

    feed.publish(List.of(Endpoint.of("a", "a", 1)));
    subscription.close();
    feed.publish(List.of());

    assertThat(told).hasSize(2);
  }

  @Test
  void nameThatDoesNotResolveYetGivesAnEmptyList() {
    List<List<Endpoint>> lists = new ArrayList<>();

    new PolledSource("the DNS", List::of, MINUTE, scheduler).mayStartEmpty().subscribe(lists::add);

    assertThat(lists).containsExactly(List.of());
  }

  @Test
  void feedNotifiesAllListenersAlthoughOneThrows() {
    Endpoint first = Endpoint.of("a", "10.0.0.1", 80);
    Endpoint second = Endpoint.of("b", "10.0.0.2", 80);
    EndpointFeed feed = new EndpointFeed(List.of(first));
    for (String message : List.of("first", "second")) {
      feed.subscribe(list -> assertThat(list).withFailMessage(message).hasSize(1));
    }
    try (LoadBalancer balancer = LoadBalancer.builder().source(feed).build()) {
      assertThatThrownBy(() -> feed.publish(List.of(first, second))).hasMessage("first");

      assertThat(balancer.snapshot().availableCount()).isEqualTo(2);
    }
  }
}
