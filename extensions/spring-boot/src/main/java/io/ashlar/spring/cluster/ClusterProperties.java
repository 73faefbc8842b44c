package io.ashlar.spring.cluster;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties of this instance as a member of a Raft group.
 *
 * @param members All members, each as name=host:port. Without them, no member is started.
 * @param self Name of this member.
 * @param name Name of the group.
 * @param directory Directory for the log and the snapshots, used by this member alone.
 * @param listenAddress Local host:port, if it differs from that of this member.
 * @param sslBundle Name of the bundle below spring.ssl.bundle for mutual TLS.
 * @param electionTimeout Time without a leader after which members elect one. Default: 1 second.
 * @param timeout Time for a call, unless the caller's deadline is shorter. Default: 10 seconds.
 * @param serveClients Whether clients outside the group may connect.
 * @param bootstrap Whether a member that lists only itself may found a group in an empty directory.
 */
@ConfigurationProperties(prefix = "ashlar.cluster", ignoreUnknownFields = false)
record ClusterProperties(
    @DefaultValue List<String> members,
    @Nullable String self,
    @DefaultValue("default") String name,
    @Nullable String directory,
    @Nullable String listenAddress,
    @Nullable String sslBundle,
    @Nullable Duration electionTimeout,
    @Nullable Duration timeout,
    boolean serveClients,
    boolean bootstrap) {}
