package io.ashlar.examples.microblog;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.examples.launcher.Launcher;
import io.ashlar.examples.launcher.Settings;
import io.ashlar.examples.microblog.lab.Client;
import io.ashlar.examples.microblog.node.Gateway;
import io.ashlar.examples.microblog.node.Instance;
import io.ashlar.examples.microblog.web.Services;
import io.ashlar.kv.KvClient;
import io.ashlar.messaging.Bus;
import io.ashlar.messaging.Sender;
import io.ashlar.messaging.memory.MemoryBus;
import io.ashlar.network.Cluster;
import io.ashlar.rpc.RpcClient;
import io.ashlar.testkit.postgres.PostgresServer;
import io.ashlar.testkit.process.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import tools.jackson.databind.JsonNode;

/**
 * The site in this JVM: one instance and its gateway, on two databases of one server. Its bus is in
 * memory. The tests share it, and each has its own users.
 */
public final class RunningSite implements AutoCloseable {
  /** Starts the site for the first test that has it as a parameter. */
  public static final class Shared implements ParameterResolver {
    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
      return parameter.getParameter().getType() == RunningSite.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
      PostgresServer.missing().ifPresent(Assumptions::abort);
      return context
          .getRoot()
          .getStore(ExtensionContext.Namespace.GLOBAL)
          .getOrComputeIfAbsent(RunningSite.class);
    }
  }

  /** A user who is logged in. Each method waits for its response. */
  public record User(String name, String token, Client client) {
    public JsonNode get(String path) {
      return client.get(token, path).join();
    }

    public JsonNode send(String path, String... fields) {
      return client.post(token, path, fields).join();
    }

    /** Posts a text, and returns the path of the post. */
    public String post(String text) {
      return "/users/" + name + "/posts/" + send("/posts", "text", text).get("id").asString();
    }

    /** Follows a user, and waits until that user's shard knows it. */
    public void follow(User other) {
      send("/users/" + other.name + "/follow");
      eventually(() ->
          assertThat(
                  other
                      .get("/users/" + other.name + "/followers?size=100")
                      .get("followers")
                      .findValuesAsString("name"))
              .contains(name));
    }

    /** Returns the texts on the first page of the feed. */
    public List<String> feed() {
      return get("/").findValuesAsString("text");
    }

    /** Returns the texts on all pages of a list, and runs an action between the pages. */
    public List<String> readAll(String path, Runnable between) {
      List<String> texts = new ArrayList<>();
      String cursor = "";
      do {
        JsonNode page = get(path + "&cursor=" + cursor);
        assertThat(page.get("degraded").asBoolean()).isFalse();
        texts.addAll(page.findValuesAsString("text"));
        cursor = page.get("next").asString();
        between.run();
      } while (!cursor.isEmpty());
      return texts;
    }
  }

  private static final Duration PATIENCE = Duration.ofMinutes(2);

  public final URI url;

  /** The instance without its proxy. */
  public final URI direct;

  public final List<String> databases;
  public final Settings settings;
  public final Client client;
  public final Services services;
  public final KvClient store;
  public final RpcClient rpc;

  private final Launcher files = new Launcher(Settings.none());
  private final Instance instance;
  private final Gateway gateway;
  private final AtomicInteger users = new AtomicInteger();

  /** While this is false, the bus accepts no events, which wait in the outboxes. */
  public volatile boolean isBrokerUp = true;

  RunningSite() throws IOException {
    int port = FreePorts.nextRange(7);
    PostgresServer postgres = PostgresServer.shared();
    databases = List.of(postgres.createDatabase(), postgres.createDatabase());
    settings =
        Settings.none()
            .with("MEMBERS", "n1=127.0.0.1:" + (port + 6))
            .with("DATABASES", String.join(" ", databases))
            .with("DIRECTORY", files.directory())
            .with("PULL_THRESHOLD", 3)
            .with("TIMEOUT_SECONDS", 300);
    instance =
        new Instance(
            settings.with("NODE", "n1").with("PORT", port + 4), withSwitch(new MemoryBus()));
    gateway = new Gateway(settings.with("NODE", "gateway").with("PORT", port));
    url = URI.create("http://127.0.0.1:" + port);
    direct = URI.create("http://127.0.0.1:" + (port + 4));
    client = new Client(url, PATIENCE);
    services = instance.services();
    store =
        KvClient.builder(Cluster.ofClient(settings.text("MEMBERS")))
            .timeout(Duration.ofMinutes(1))
            .build();
    rpc = RpcClient.builder().address("127.0.0.1", port + 5).timeout(PATIENCE).build();
    Client.insist(() -> client.get("", "/search"));
  }

  private Bus withSwitch(Bus bus) {
    InvocationHandler handler =
        (_, method, arguments) -> {
          if (method.getName().equals("openSession")) {
            Sender.Session session = (Sender.Session) method.invoke(bus, arguments);
            return (Sender.Session)
                envelopes -> {
                  if (!isBrokerUp) {
                    throw new UncheckedIOException(new IOException("the broker is stopped"));
                  }
                  session.send(envelopes);
                };
          }
          return method.invoke(bus, arguments);
        };
    return (Bus)
        Proxy.newProxyInstance(Bus.class.getClassLoader(), new Class<?>[] {Bus.class}, handler);
  }

  /** Creates a user, whose name begins with the given one. It bypasses the limit for sign-ups. */
  public User signUp(String name) throws SQLException {
    String unique = name + "_" + users.incrementAndGet();
    services.accounts().create(unique, "a password");
    return new User(unique, services.sessions().open(unique), client);
  }

  @Override
  public void close() {
    rpc.close();
    store.close();
    gateway.close();
    instance.close();
    files.close();
  }
}
