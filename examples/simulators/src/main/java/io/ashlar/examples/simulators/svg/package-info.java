/** The SVG writer and the theme of all charts. */
@NullMarked
package io.ashlar.examples.simulators.svg;

import org.jspecify.annotations.NullMarked;
