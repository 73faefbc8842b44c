/** The SVG writer and the theme of all charts. */
@NullMarked
package io.ashlar.testkit.svg;

import org.jspecify.annotations.NullMarked;
