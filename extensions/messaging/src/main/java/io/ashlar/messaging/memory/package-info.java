/** A bus in memory, for tests. */
@NullMarked
package io.ashlar.messaging.memory;

import org.jspecify.annotations.NullMarked;
