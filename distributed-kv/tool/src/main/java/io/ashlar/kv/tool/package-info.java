/** A server, a client and a demonstration of the key-value store. */
@NullMarked
package io.ashlar.kv.tool;

import org.jspecify.annotations.NullMarked;
