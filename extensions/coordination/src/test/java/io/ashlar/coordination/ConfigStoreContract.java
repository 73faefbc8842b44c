package io.ashlar.coordination;

import static io.ashlar.coordination.Clients.SHORT;
import static io.ashlar.coordination.Clients.eventually;
import static io.ashlar.coordination.Clients.inThread;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.testkit.process.FreePorts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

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
  void historyIsBoundedAndRollbackCreatesANewVersion() {
    ConfigStore config = open(KEYS.withMaxHistory(3));
    List<ConfigSnapshot> versions =
        IntStream.range(1, 6)
            .mapToObj(max -> config.update(values -> values.with(MAX, max).with("k" + max, "x")))
            .toList();
    assertThat(config.history()).containsExactly(versions.get(4), versions.get(3), versions.get(2));

    ConfigSnapshot restored = config.rollback(versions.get(2).version());

    assertThat(restored.values()).isEqualTo(versions.get(2).values());
    assertThat(restored.version()).isGreaterThan(versions.get(4).version());
    assertThatThrownBy(() -> config.rollback(versions.get(0).version()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(Long.toString(restored.version()));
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
    assertThat(open(KEYS).current()).as("a process that starts now").isEqualTo(valid);
    assertThat(config.update(values -> values.with(MIN, 1)).get(MAX)).isEqualTo(9);
  }

  @Test
  void editByHandIsAppliedAndGarbageIsNot() {
    ConfigStore config = open(KEYS);
    ConfigSnapshot first = config.update(values -> values.with(MAX, 5));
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
    assertThat(config.rollback(first.version()).get(MAX)).isEqualTo(5);
    editByHand("#ashlar-format 2\nmax=8".getBytes(UTF_8));
    assertThatThrownBy(() -> config.rollback(first.version())).hasMessageContaining("format 2");
  }

  @Test
  void startFailsWithoutAnyValidVersionAndAnEditByHandCanBeRestored() {
    editByHand("max=6o".getBytes(UTF_8));
    assertThatThrownBy(() -> open(KEYS))
        .isInstanceOf(InvalidConfigException.class)
        .hasMessageContaining("max=6o");
    editByHand("max=6".getBytes(UTF_8));
    ConfigStore config = open(KEYS);
    ConfigSnapshot edit = config.current();

    ConfigSnapshot next = config.update(values -> values.with(MAX, 7));

    assertThat(config.history()).containsExactly(next, edit);
    assertThat(config.rollback(edit.version()).get(MAX)).isEqualTo(6);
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
  @Tag("ci")
  void serviceStartsFromItsLocalCopyWhileTheStoreIsDown(@TempDir Path folder) {
    ConfigOptions withCopy = KEYS.withLocalCopy(folder.resolve("new/shop.properties"));
    try (ConfigStore earlier = open(withCopy)) {
      earlier.update(values -> values.with(MAX, 5));
    }
    open(KEYS).update(values -> values.with(MAX, 6));
    Cable cable = clients.cable();
    cable.cut();
    Coordinator cutOff = clients.coordinator(cable.port(), clients.options.withTimeout(SHORT));

    ConfigStore config = cutOff.config("shop", withCopy);

    assertThat(config.get(MAX)).isEqualTo(5);
    assertThatThrownBy(() -> cutOff.config("shop", KEYS))
        .isInstanceOf(BackendUnavailableException.class)
        .hasMessageContaining("no local copy");
    cable.heal();
    eventually().until(() -> config.get(MAX) == 6);
    config.close();
  }

  @Test
  @Tag("ci")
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
  void newProcessTakesTheLastValidEditAfterATypo() {
    ConfigStore running = open(KEYS);
    running.update(values -> values.with(MAX, 5_000));
    editByHand("max=20".getBytes(UTF_8));
    eventually().until(() -> running.history().size() == 2);

    editByHand("max=3O".getBytes(UTF_8));

    assertThat(open(KEYS).get(MAX)).isEqualTo(20);
  }

  @Test
  @Tag("ci")
  void updateReportsItsOutcomeTruthfullyWhicheverMessageIsLost() {
    Coordinator reader = clients.coordinator();

    clients.withEachMessageLost((writer, name) -> {
      List<Integer> possible = List.of(1);
      try (ConfigStore config = ((Coordinator) writer).config(name, KEYS)) {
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
