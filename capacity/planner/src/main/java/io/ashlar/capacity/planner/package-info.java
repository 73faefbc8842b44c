/**
 * Capacity models in YAML: an estimate as a file of inputs and formulas, whose units and structure
 * are checked.
 */
@NullMarked
package io.ashlar.capacity.planner;

import org.jspecify.annotations.NullMarked;
