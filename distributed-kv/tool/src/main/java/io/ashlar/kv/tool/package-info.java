/** A server and a client of the key-value store. */
@NullMarked
package io.ashlar.kv.tool;

import org.jspecify.annotations.NullMarked;
