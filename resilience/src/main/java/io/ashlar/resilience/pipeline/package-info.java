/**
 * Combines several guards in a fixed order. See {@link io.ashlar.resilience.pipeline.Pipeline}. A
 * {@link io.ashlar.resilience.pipeline.Fallback} supplies another result if the call fails.
 */
@NullMarked
package io.ashlar.resilience.pipeline;

import org.jspecify.annotations.NullMarked;
