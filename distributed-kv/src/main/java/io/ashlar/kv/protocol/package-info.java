/** The messages between nodes. {@code docs/formats/kv.md} specifies their bytes. */
@NullMarked
package io.ashlar.kv.protocol;

import org.jspecify.annotations.NullMarked;
