package io.ashlar.rpc;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a {@code void} method whose caller does not wait. The call returns when the request is
 * queued, and nothing reports to the caller whether it was executed.
 *
 * <p><b>Back-pressure.</b> The client sends no more calls than the server {@linkplain
 * RpcServerBuilder#maxCalls accepts} and keeps the others, so later calls of other methods may
 * overtake them. They may wait longer than their deadline: their handlers have the whole time from
 * their beginning. If the calls that have not ended take 16 MiB of memory, the next caller waits
 * for room. If there is none until its deadline, it gets an {@link RpcException}.
 *
 * <p><b>Lost calls.</b> A call is lost if its connection breaks, if there is no connection until
 * its deadline, if the client is closed before it has sent the request, or if the server rejects it
 * because of overload. The client logs a warning. Use a method that returns a {@code
 * CompletionStage} for messages that must arrive.
 */
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface OneWay {}
