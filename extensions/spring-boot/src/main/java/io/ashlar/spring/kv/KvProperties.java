package io.ashlar.spring.kv;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * The properties of this instance as a node or a client of the key-value store.
 *
 * @param members The nodes, each as name=host:port. A client needs no names.
 * @param self Name of this node. Without it, this instance is a client and holds no data.
 * @param name Name of the cluster.
 * @param directory Directory of this node. Without it, all buckets are in memory.
 * @param listenAddress Local host:port, if it differs from that of this node.
 * @param sslBundle Name of the bundle below spring.ssl.bundle for mutual TLS.
 * @param timeout Time for a call, unless the caller's deadline is shorter. Default: 3 seconds.
 * @param memory Budget for calls, messages and buckets in memory. Default: a quarter of the heap.
 * @param serveClients Whether clients may connect to this node.
 * @param bootstrap Whether a node that lists only itself may found a cluster in an empty directory.
 * @param followReplacement Whether a client switches to a new cluster that has replaced its own.
 */
@ConfigurationProperties(prefix = "ashlar.kv", ignoreUnknownFields = false)
record KvProperties(
    @DefaultValue List<String> members,
    @Nullable String self,
    @DefaultValue("default") String name,
    @Nullable String directory,
    @Nullable String listenAddress,
    @Nullable String sslBundle,
    @Nullable Duration timeout,
    @Nullable DataSize memory,
    boolean serveClients,
    boolean bootstrap,
    boolean followReplacement) {}
