/** Decides where a statement runs, how it is rewritten, or why it is rejected. Not exported. */
@NullMarked
package io.ashlar.sharding.plan;

import org.jspecify.annotations.NullMarked;
