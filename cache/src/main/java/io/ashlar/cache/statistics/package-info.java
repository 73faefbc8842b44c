/** Request counts and meters. Internal to this module. */
@NullMarked
package io.ashlar.cache.statistics;

import org.jspecify.annotations.NullMarked;
