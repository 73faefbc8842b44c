/** The SVG writer and the theme of all charts. */
@NullMarked
package io.ashlar.benchmarks.harness.svg;

import org.jspecify.annotations.NullMarked;
