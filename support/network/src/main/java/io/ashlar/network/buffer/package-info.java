/** Buffers that the transports share. */
@NullMarked
package io.ashlar.network.buffer;

import org.jspecify.annotations.NullMarked;
