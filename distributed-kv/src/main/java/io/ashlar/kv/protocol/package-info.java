/** The messages between nodes, and their bytes. Specified in {@code docs/formats/kv.md}. */
@NullMarked
package io.ashlar.kv.protocol;

import org.jspecify.annotations.NullMarked;
