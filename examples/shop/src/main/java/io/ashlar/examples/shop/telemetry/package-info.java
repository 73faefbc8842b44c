/** Spans inside a service. They are active with the profile {@code observe}. */
@NullMarked
package io.ashlar.examples.shop.telemetry;

import org.jspecify.annotations.NullMarked;
