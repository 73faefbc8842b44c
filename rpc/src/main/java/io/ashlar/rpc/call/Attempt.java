package io.ashlar.rpc.call;

import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * The last attempt of a call that has failed.
 *
 * @param method the names of the service and the method
 * @param idempotent whether the method may be executed twice
 * @param hasSource whether an argument is a stream, which a retry could not send from its beginning
 * @param server where the attempt went, or null if there was no connection
 * @param number the number of the attempt, starting at 1
 * @param elapsedNanos the time since the beginning of the first attempt
 * @param messages how many messages of a stream were delivered, or -1 without a stream
 */
public record Attempt(
    String method,
    boolean idempotent,
    boolean hasSource,
    @Nullable InetSocketAddress server,
    int number,
    long elapsedNanos,
    long messages) {}
