/** Runs SQL, and creates the exceptions of this module. Internal. */
@NullMarked
package io.ashlar.sharding.jdbc;

import org.jspecify.annotations.NullMarked;
