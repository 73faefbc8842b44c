/** The suite {@code shop}. */
@NullMarked
package io.ashlar.benchmarks.suites.shop;

import org.jspecify.annotations.NullMarked;
