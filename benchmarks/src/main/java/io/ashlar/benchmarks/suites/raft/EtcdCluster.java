package io.ashlar.benchmarks.suites.raft;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.options.GetOption;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Three etcd processes with their defaults, and jetcd, which talks to the leader only. */
public final class EtcdCluster implements Cluster {
  private final List<Process> processes = new ArrayList<>();
  private final List<Client> clients = new ArrayList<>();
  private final AtomicLong puts = new AtomicLong();
  private @Nullable KV leader;

  /** Called by name. */
  public EtcdCluster() {}

  @Override
  public void start(Path folder) {
    int[] ports = Ports.free(2 * MEMBERS);
    String all =
        IntStream.range(0, MEMBERS)
            .mapToObj(i -> "m" + i + "=" + url(ports[i]))
            .collect(Collectors.joining(","));
    Map<String, Client> members = new LinkedHashMap<>();
    for (int i = 0; i < MEMBERS; i++) {
      String peer = url(ports[i]);
      String client = url(ports[MEMBERS + i]);
      try {
        processes.add(
            new ProcessBuilder(
                    "etcd",
                    "--name=m" + i,
                    "--data-dir=" + folder.resolve("m" + i),
                    "--initial-cluster=" + all,
                    "--listen-peer-urls=" + peer,
                    "--initial-advertise-peer-urls=" + peer,
                    "--listen-client-urls=" + client,
                    "--advertise-client-urls=" + client)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      clients.add(Client.builder().endpoints(client).build());
      members.put(client, clients.get(i));
    }
    leader =
        Cluster.awaitLeader(members.entrySet(), member -> leads(member.getKey(), member.getValue()))
            .getValue()
            .getKVClient();
  }

  private static String url(int port) {
    return "http://127.0.0.1:" + port;
  }

  private static boolean leads(String url, Client client) {
    return client
        .getMaintenanceClient()
        .statusMember(url)
        .thenApply(status -> status.getLeader() == status.getHeader().getMemberId())
        .orTimeout(2, TimeUnit.SECONDS)
        .exceptionally(starting -> false)
        .join();
  }

  @Override
  public void command(byte[] command, Callback callback) {
    ByteSequence key = ByteSequence.from(Puts.key(puts), UTF_8);
    Puts.report(
        Objects.requireNonNull(leader)
            .put(key, ByteSequence.from(command))
            .thenApply(response -> 0L),
        callback);
  }

  @Override
  public void read(Callback callback) {
    GetOption count = GetOption.builder().isPrefix(true).withCountOnly(true).build();
    Puts.report(
        Objects.requireNonNull(leader)
            .get(ByteSequence.from("key", UTF_8), count)
            .thenApply(response -> response.getCount()),
        callback);
  }

  @Override
  public double warmUpFactor() {
    return 1.2;
  }

  @Override
  public void close() {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
    clients.forEach(Client::close);
  }
}
