package io.ashlar.rpc.server;

import io.ashlar.network.Tls;
import io.ashlar.network.Transport;
import io.ashlar.network.codec.Codec;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.rpc.Authenticator;
import io.ashlar.rpc.ServerInterceptor;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a server. Its builder documents them.
 *
 * @param methods by their names
 * @param authenticator null if all callers are admitted
 * @param listenAddress null for a free port of the loopback interface
 * @param transport null for one that the server owns
 * @param executor null for threads that the server owns
 */
public record ServerSettings(
    String name,
    Map<String, ServedMethod> methods,
    List<Codec> codecs,
    @Nullable Authenticator authenticator,
    @Nullable InetSocketAddress listenAddress,
    @Nullable Transport transport,
    @Nullable Executor executor,
    boolean nonBlocking,
    @Nullable Bulkhead shedder,
    List<ServerInterceptor> interceptors,
    BooleanSupplier health,
    LongSupplier ticker,
    int maxMessageBytes,
    int maxConnections,
    int maxCalls,
    int maxStreams,
    int maxMetadataBytes,
    long maxBufferedBytes,
    Duration requestTimeout,
    @Nullable Tls tls,
    Duration drainTime) {}
