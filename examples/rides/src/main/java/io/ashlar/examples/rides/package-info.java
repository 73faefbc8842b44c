/** Ride sharing. The README lists its classes in reading order. */
@NullMarked
package io.ashlar.examples.rides;

import org.jspecify.annotations.NullMarked;
