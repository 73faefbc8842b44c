package io.ashlar.rpc.client;

import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.loadbalancer.LoadBalancerBuilder;
import io.ashlar.network.Tls;
import io.ashlar.network.Transport;
import io.ashlar.network.codec.Codec;
import io.ashlar.resilience.retry.HedgeBuilder;
import io.ashlar.resilience.retry.RetryBuilder;
import io.ashlar.rpc.ClientInterceptor;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a client. Its builder documents them.
 *
 * @param transport null for one that the client owns
 * @param executor null for threads that the client owns
 * @param hedging null if calls are not hedged
 */
public record ClientSettings(
    String name,
    EndpointSource source,
    @Nullable Transport transport,
    Codec codec,
    ToLongFunction<Method> timeoutNanos,
    ToLongFunction<Method> idleNanos,
    boolean failFast,
    @Nullable Tls tls,
    long keepAliveNanos,
    long maxAgeNanos,
    int maxMessageBytes,
    boolean checksums,
    List<ClientInterceptor> interceptors,
    @Nullable Executor executor,
    boolean nonBlocking,
    LongSupplier ticker,
    RandomGenerator random,
    UnaryOperator<LoadBalancerBuilder> balancing,
    UnaryOperator<RetryBuilder> retrying,
    @Nullable UnaryOperator<HedgeBuilder> hedging) {}
