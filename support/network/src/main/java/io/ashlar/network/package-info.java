/**
 * Ordered connections between processes: over TCP, within one process, or simulated.
 *
 * <p>This is the layer on which the remote calls of {@code io.ashlar.rpc} are built, and other
 * protocols can be. Begin with {@link io.ashlar.network.Transport}.
 */
@NullMarked
package io.ashlar.network;

import org.jspecify.annotations.NullMarked;
