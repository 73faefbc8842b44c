/** Hybrid logical clocks, whose timestamps order all writes. */
@NullMarked
package io.ashlar.kv.clock;

import org.jspecify.annotations.NullMarked;
