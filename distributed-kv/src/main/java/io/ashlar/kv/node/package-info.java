/** A running node or client: its event loop, its threads and its directory. */
@NullMarked
package io.ashlar.kv.node;

import org.jspecify.annotations.NullMarked;
