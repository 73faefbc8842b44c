/** Vector clocks, which detect concurrent writes. */
@NullMarked
package io.ashlar.examples.course.clock;

import org.jspecify.annotations.NullMarked;
