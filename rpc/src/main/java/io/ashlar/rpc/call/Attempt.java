package io.ashlar.rpc.call;

import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * The last attempt of a call that has failed.
 *
 * @param method the names of the service and the method
 * @param idempotent whether the method may be executed twice
 * @param server where the attempt went, or null if there was no connection
 * @param number from 1
 * @param elapsedNanos the time since the beginning of the first attempt
 */
public record Attempt(
    String method,
    boolean idempotent,
    @Nullable InetSocketAddress server,
    int number,
    long elapsedNanos) {}
