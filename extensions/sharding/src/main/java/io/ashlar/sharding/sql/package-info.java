/** Parses the statements of the grammar, and runs them on the shards. Internal. */
@NullMarked
package io.ashlar.sharding.sql;

import org.jspecify.annotations.NullMarked;
