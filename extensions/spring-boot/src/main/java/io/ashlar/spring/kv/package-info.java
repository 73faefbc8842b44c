/** A node or a client of the replicated key-value store. */
@NullMarked
package io.ashlar.spring.kv;

import org.jspecify.annotations.NullMarked;
