/** A URL shortener. The README lists its classes in reading order. */
@NullMarked
package io.ashlar.examples.shortener;

import org.jspecify.annotations.NullMarked;
