/**
 * Request counts, meters and the sampled caches behind the size advice. Internal to this module.
 */
@NullMarked
package io.ashlar.cache.statistics;

import org.jspecify.annotations.NullMarked;
