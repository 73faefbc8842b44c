package io.ashlar.kv;

import io.ashlar.kv.node.KvSettings;
import io.ashlar.network.Cluster;
import java.util.Objects;

/**
 * A client that holds no data, so that applications scale independently of the store.
 *
 * <pre>{@code
 * KvClient client = KvClient.connect(Cluster.ofClient("host1:7000,host2:7000"));
 * client.bucket("capitals", String.class, String.class).get("France");
 * }</pre>
 *
 * <p>It learns the members and the partition table from any node, follows their changes, and gives
 * the same guarantees as a node. It stays with the cluster that it first connected to: if another
 * one takes its place, calls fail with a {@link KvException}, unless the client {@linkplain
 * Cluster#withFollowReplacement follows replacements}. It reads values of any size, and writes at
 * most 1,000,000 bytes.
 */
public final class KvClient extends KvStore {
  KvClient(KvSettings settings) {
    super(settings);
  }

  /**
   * {@return a client with the default options} It connects in the background.
   *
   * @param cluster from {@link Cluster#ofClient}; one member is enough to discover the others. The
   *     nodes must {@linkplain KvNodeBuilder#serveClients serve clients}
   * @throws IllegalArgumentException if the cluster describes a member instead of a client
   */
  public static KvClient connect(Cluster cluster) {
    return builder(cluster).build();
  }

  /**
   * {@return the builder of a client}
   *
   * @param cluster as for {@link #connect}
   * @throws IllegalArgumentException if the cluster describes a member instead of a client
   */
  public static KvClientBuilder builder(Cluster cluster) {
    return new KvClientBuilder(Objects.requireNonNull(cluster, "cluster"));
  }

  @Override
  public String toString() {
    return "KvClient[" + runtime.settings.cluster().name() + "]";
  }
}
