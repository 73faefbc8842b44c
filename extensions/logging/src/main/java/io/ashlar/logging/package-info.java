/** Structured logs that never wait for the disk. */
@NullMarked
package io.ashlar.logging;

import org.jspecify.annotations.NullMarked;
