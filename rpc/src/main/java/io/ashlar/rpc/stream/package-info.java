/**
 * Streams of messages, the same on both sides: flow control, and the iterators at their ends. Begin
 * with {@link io.ashlar.rpc.stream.Duplex}.
 */
@NullMarked
package io.ashlar.rpc.stream;

import org.jspecify.annotations.NullMarked;
