/** Combines several guards in a fixed order. See {@link io.ashlar.resilience.pipeline.Pipeline}. */
@NullMarked
package io.ashlar.resilience.pipeline;

import org.jspecify.annotations.NullMarked;
