package io.ashlar.rpc.server;

import io.ashlar.network.Tls;
import io.ashlar.network.Transport;
import io.ashlar.resilience.shedding.LoadShedder;
import io.ashlar.rpc.ServerInterceptor;
import io.ashlar.rpc.http.Cors;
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
 * @param http null unless calls are accepted as JSON over HTTP
 * @param transport null for one that the server owns
 * @param executor null for threads that the server owns
 */
public record ServerSettings(
    String name,
    Map<String, ServedMethod> methods,
    @Nullable Routes http,
    Cors cors,
    InetSocketAddress listenAddress,
    @Nullable Transport transport,
    @Nullable Executor executor,
    boolean nonBlocking,
    @Nullable LoadShedder shedder,
    List<ServerInterceptor> interceptors,
    BooleanSupplier health,
    LongSupplier ticker,
    int maxMessageBytes,
    int maxCalls,
    int maxMetadataBytes,
    long maxRequestBytes,
    @Nullable Tls tls,
    Duration drainTime) {}
