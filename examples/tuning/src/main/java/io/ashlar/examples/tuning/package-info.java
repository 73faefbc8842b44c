/** A slow service, and the instruments that show why it is slow. */
@NullMarked
package io.ashlar.examples.tuning;

import org.jspecify.annotations.NullMarked;
