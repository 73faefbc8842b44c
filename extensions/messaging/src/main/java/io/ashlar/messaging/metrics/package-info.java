/** Meters for Micrometer. */
@NullMarked
package io.ashlar.messaging.metrics;

import org.jspecify.annotations.NullMarked;
