/** Meters for Micrometer, which is optional. */
@NullMarked
package io.ashlar.sharding.metrics;

import org.jspecify.annotations.NullMarked;
