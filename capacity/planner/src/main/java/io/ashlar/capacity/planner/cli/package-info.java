/** The command line. Not exported. */
@NullMarked
package io.ashlar.capacity.planner.cli;

import org.jspecify.annotations.NullMarked;
