/**
 * Logical clocks: hybrid timestamps that order all writes, and vector clocks that detect concurrent
 * events.
 */
@NullMarked
package io.ashlar.kv.clock;

import org.jspecify.annotations.NullMarked;
