/** The expressions of a model: units, dimensions, syntax and functions. Not exported. */
@NullMarked
package io.ashlar.capacity.planner.expression;

import org.jspecify.annotations.NullMarked;
