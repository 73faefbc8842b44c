/** The memory budget of a node or a client. */
@NullMarked
package io.ashlar.kv.memory;

import org.jspecify.annotations.NullMarked;
