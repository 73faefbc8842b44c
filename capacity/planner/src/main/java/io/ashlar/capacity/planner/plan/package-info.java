/** A capacity model: its entries, their values, and the rules it should keep. Not exported. */
@NullMarked
package io.ashlar.capacity.planner.plan;

import org.jspecify.annotations.NullMarked;
