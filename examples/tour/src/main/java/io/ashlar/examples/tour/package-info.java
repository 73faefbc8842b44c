/** One program that uses all nine libraries. */
@NullMarked
package io.ashlar.examples.tour;

import org.jspecify.annotations.NullMarked;
