/** A small Redis. The README lists its classes in reading order. */
@NullMarked
package io.ashlar.examples.redis;

import org.jspecify.annotations.NullMarked;
