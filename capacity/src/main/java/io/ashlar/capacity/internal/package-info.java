/** Checks and formats that the calculators and the planner share. Not part of the API. */
@NullMarked
package io.ashlar.capacity.internal;

import org.jspecify.annotations.NullMarked;
