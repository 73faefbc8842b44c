/** The virtual time of the current run. Not exported. */
@NullMarked
package io.ashlar.testkit.clock;

import org.jspecify.annotations.NullMarked;
