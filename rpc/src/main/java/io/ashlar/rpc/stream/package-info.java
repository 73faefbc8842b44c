/**
 * Streams of messages, the same on both sides: flow control, and the adapters for publishers and
 * iterators. Begin with {@link io.ashlar.rpc.stream.Duplex}.
 */
@NullMarked
package io.ashlar.rpc.stream;

import org.jspecify.annotations.NullMarked;
