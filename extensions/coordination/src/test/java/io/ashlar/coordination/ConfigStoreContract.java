package io.ashlar.coordination;

import static io.ashlar.coordination.Clients.SHORT;
import static io.ashlar.coordination.Clients.eventually;
import static io.ashlar.coordination.Clients.inThread;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.testkit.process.FreePorts;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The promises of a configuration on every backend. */
@Timeout(180)
abstract class ConfigStoreContract {
  static final ConfigKey<Integer> MIN =
      ConfigKey.ofInt("min", 0).validIf(min -> min >= 0, "must not be negative");
  static final ConfigKey<Integer> MAX = ConfigKey.ofInt("max", 0);
  static final ConfigOptions KEYS = ConfigOptions.of(MIN, MAX);

  @RegisterExtension final Clients clients;

  ConfigStoreContract(Backend backend) {
    clients = new Clients(backend);
  }

  private ConfigStore open(ConfigOptions options) {
    return clients.coordinator().config("shop", options);
  }

  private void editByHand(byte[] value) {
    clients.backend.overwrite(clients.backend.port(), clients.name + "/config/shop/current", value);
  }

  @Test
  void writerReadsItsChangeAndOthersFollow() {
    ConfigStore writer = open(KEYS);
    ConfigStore reader = open(KEYS);
    String awkward = " #a=b\\\n订单 ";
    assertThat(reader.current().version()).isZero();

    ConfigSnapshot stored =
        writer.update(values -> values.with(MAX, 5).with("text", awkward).with("empty", ""));

    assertThat(writer.current()).isEqualTo(stored);
    eventually().until(() -> reader.current().equals(stored));
    assertThat(reader.current().values())
        .isEqualTo(Map.of("max", "5", "text", awkward, "empty", ""));
    assertThat(writer.update(values -> values.with(MAX, 5)))
        .as("no change, no version")
        .isEqualTo(stored);
    writer.update(values -> values.without("max"));
    eventually().until(() -> reader.get(MAX) == 0);
  }

  @Test
  void concurrentChangesAreAtomicAndNoneIsLost() {
    List<ConfigSnapshot> seen = new CopyOnWriteArrayList<>();
    open(KEYS).subscribe(seen::add);

    Stream.of(open(KEYS), open(KEYS), open(KEYS))
        .map(writer ->
            inThread(() -> {
              for (int i = 0; i < 10; i++) {
                long version =
                    writer
                        .update(values ->
                            values.with(MIN, values.get(MIN) + 1).with(MAX, values.get(MAX) + 1))
                        .version();
                assertThat(writer.current().version()).isGreaterThanOrEqualTo(version);
              }
              return true;
            }))
        .toList()
        .forEach(CompletableFuture::join);

    eventually().until(() -> seen.get(seen.size() - 1).get(MAX) == 30);
    assertThat(seen).allMatch(values -> values.get(MIN).equals(values.get(MAX)));
    assertThat(seen).extracting(ConfigSnapshot::version).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void invalidVersionIsReportedAndNoPartOfItIsApplied() {
    Coordinator coordinator = clients.coordinator();
    ConfigStore config = coordinator.config("shop", KEYS);
    ConfigSnapshot valid = config.update(values -> values.with(MAX, 5));
    CompletableFuture<InvalidConfigException> rejection = new CompletableFuture<>();
    config.onRejected(rejection::complete);
    assertThatThrownBy(() -> config.update(values -> values.with("min", "-1")))
        .isInstanceOf(InvalidConfigException.class);

    open(ConfigOptions.of()).update(values -> values.with("min", "-1").with("max", "9"));

    assertThat(rejection.join()).hasMessageContainingAll("shop", "min=-1", "must not be negative");
    assertThat(config.current()).isEqualTo(valid);
    assertThat(coordinator.stats().configsRejected()).isEqualTo(1);
    assertThat(coordinator.describe()).contains("min=-1");
    assertThatThrownBy(() -> open(KEYS), "a process that starts now")
        .isInstanceOf(InvalidConfigException.class)
        .hasMessageContaining("min=-1");
    assertThat(config.update(values -> values.with(MIN, 1)).get(MAX)).isEqualTo(9);
  }

  @Test
  void editByHandIsAppliedAndGarbageIsNot() {
    ConfigStore config = open(KEYS);
    config.update(values -> values.with(MAX, 5));
    BlockingQueue<InvalidConfigException> rejections = new LinkedBlockingQueue<>();
    config.onRejected(rejections::add);

    editByHand("\uFEFF! by hand\r\n\r\nmax = \\\n 7 \n".getBytes(UTF_8));
    eventually().until(() -> config.get(MAX) == 7);
    Map.of(
            "{\"max\": 8}".getBytes(UTF_8),
            "line 1 must be key=value",
            "max=1\nmax=2".getBytes(UTF_8),
            "twice",
            "a*b=1".getBytes(UTF_8),
            "must consist of",
            new byte[] {-1},
            "UTF-8",
            "#ashlar-format 2\nmax=8".getBytes(UTF_8),
            "format 2")
        .forEach((garbage, reason) -> {
          editByHand(garbage);
          assertThat(Clients.unchecked(rejections::take)).hasMessageContaining(reason);
        });

    assertThat(config.get(MAX)).isEqualTo(7);
    editByHand("shop:\n  max: 8".getBytes(UTF_8));
    assertThatThrownBy(() -> config.update(values -> values.with(MIN, 1)))
        .isInstanceOf(InvalidConfigException.class);
  }

  @Test
  void largestVersionIsStoredAndALargerOneIsRejected() {
    ConfigStore config = open(KEYS);

    config.update(values -> values.with("text", "x".repeat(102_300)));

    assertThatThrownBy(() -> config.update(values -> values.with("more", "x".repeat(100))))
        .isInstanceOf(InvalidConfigException.class)
        .hasMessageContaining("the maximum is 102400");
  }

  @Test
  void listenerReachesAChangeMadeWhileItWasDisconnected() {
    Cable cable = clients.cable();
    AtomicInteger max = new AtomicInteger();
    clients
        .coordinator(cable.port(), clients.options)
        .config("shop", KEYS)
        .subscribe(values -> max.set(values.get(MAX)));
    ConfigStore writer = open(KEYS);

    cable.cut();
    writer.update(values -> values.with(MAX, 1));
    writer.update(values -> values.with(MAX, 2));
    cable.heal();

    eventually().until(() -> max.get() == 2);
  }

  @Test
  @Tag("long")
  void processDoesNotStartWhileTheBackendIsDown() {
    Cable cable = clients.cable();
    cable.cut();
    Coordinator cutOff = clients.coordinator(cable.port(), clients.options.withTimeout(SHORT));

    assertThatThrownBy(() -> cutOff.config("shop", KEYS))
        .isInstanceOf(BackendUnavailableException.class);
  }

  private enum Step {
    START,
    UPDATE,
    UPDATE_WITHOUT_VALIDATION
  }

  /** Random updates, invalid values and starts, compared with one map. */
  @Seeds(value = 3, quick = 1)
  void processesFollowTheLastValidVersion(RandomGenerator random) {
    Coordinator coordinator = clients.coordinator();
    ConfigStore unchecked = open(ConfigOptions.of());
    List<ConfigStore> running = new ArrayList<>(List.of(open(KEYS), open(KEYS)));
    Map<String, String> stored = new HashMap<>();
    ConfigSnapshot lastValid = running.get(0).current();
    Set<String> sampled = new HashSet<>();
    for (int step = 0; step < 60 || sampled.size() < 5; step++) {
      int process = random.nextInt(running.size());
      String key = List.of("min", "max", "other").get(random.nextInt(3));
      String value = Integer.toString(random.nextInt(-2, 4));
      Map<String, String> next = new HashMap<>(stored);
      next.put(key, value);
      UnaryOperator<ConfigSnapshot> change = values -> values.with(key, value);
      Step operation = Choices.sample(random, Step.class);
      if (operation == Step.START && isValid(stored)) {
        sampled.add("start");
        running.set(process, coordinator.config("shop", KEYS)).close();
        assertThat(running.get(process).current()).isEqualTo(lastValid);
      } else if (operation == Step.START) {
        sampled.add("failed start");
        assertThatThrownBy(() -> coordinator.config("shop", KEYS))
            .isInstanceOf(InvalidConfigException.class);
      } else if (isValid(next)) {
        sampled.add("update");
        ConfigSnapshot result = running.get(process).update(change);
        assertThat(result.values()).isEqualTo(next);
        assertThat(Long.signum(result.version() - lastValid.version()))
            .isEqualTo(next.equals(stored) ? 0 : 1);
        assertThat(running.get(process).current()).isEqualTo(result);
        lastValid = result;
        stored = next;
      } else if (operation == Step.UPDATE) {
        sampled.add("rejected update");
        assertThatThrownBy(() -> running.get(process).update(change))
            .isInstanceOf(InvalidConfigException.class);
      } else {
        sampled.add("invalid value");
        unchecked.update(change);
        stored = next;
      }
      ConfigSnapshot expected = lastValid;
      eventually()
          .until(() -> running.stream().map(ConfigStore::current).allMatch(expected::equals));
    }
  }

  private static boolean isValid(Map<String, String> values) {
    return !values.getOrDefault("min", "0").startsWith("-");
  }

  @Test
  @Tag("long")
  void valuesOutliveAStoreThatLosesItsData() throws Exception {
    int port = FreePorts.next();
    AutoCloseable first = clients.server(port);
    ConfigStore config = clients.coordinator(port, clients.options).config("shop", KEYS);
    IntStream.rangeClosed(1, 20).forEach(max -> config.update(values -> values.with(MAX, max)));
    CompletableFuture<InvalidConfigException> rejection = new CompletableFuture<>();
    config.onRejected(rejection::complete);

    first.close();
    clients.server(port);
    assertThat(rejection.join()).hasMessageContaining("is missing");
    assertThat(config.get(MAX)).isEqualTo(20);

    // The new store has smaller revisions than the client has seen.
    clients
        .coordinator(port, clients.options)
        .config("shop", KEYS)
        .update(values -> values.with(MAX, 1));
    eventually().until(() -> config.get(MAX) == 1);
  }

  @Test
  @Tag("long")
  void updateReportsItsOutcomeTruthfullyWhicheverMessageIsLost() {
    Coordinator reader = clients.coordinator();

    clients.withEachMessageLost((writer, name) -> {
      List<Integer> possible = List.of(1);
      try (ConfigStore config = writer.config(name, KEYS)) {
        config.update(values -> values.with(MAX, values.get(MAX) + 1));
      } catch (BackendUnavailableException e) {
        possible = List.of(0);
      } catch (UnknownUpdateOutcomeException e) {
        possible = List.of(0, 1);
      }
      try (ConfigStore config = reader.config(name, KEYS)) {
        assertThat(config.get(MAX)).isIn(possible);
      }
    });
  }
}
