/**
 * Remote calls: Java interfaces on both sides, and a binary protocol between them.
 *
 * <p>Begin with {@link io.ashlar.rpc.RpcServer} and {@link io.ashlar.rpc.RpcClient}.
 *
 * <h2>How a call travels</h2>
 *
 * <ol>
 *   <li>The proxy encodes the parameters in the caller's thread ({@code RemoteMethod}) and asks the
 *       load balancer for a server ({@code Dispatcher}).
 *   <li>The call enters the queue of that server's connection. The connection's thread takes all
 *       queued calls in one iteration, writes them and flushes once ({@code FramedConnection}).
 *   <li>The server parses the frames in place. Handlers run in threads of their own ({@code
 *       ServedCall}), and their responses return through the same kind of queue.
 *   <li>The response ends the call, unless its deadline, its caller or the end of the connection
 *       has done so before ({@code ClientCall}).
 * </ol>
 *
 * The queue enables batching. Waking a thread and making a system call cost more than all other
 * work on a small message, and both are shared by the messages of an iteration.
 */
@NullMarked
package io.ashlar.rpc;

import org.jspecify.annotations.NullMarked;
