/** JDBC objects that choose their physical connection at each execution. Not exported. */
@NullMarked
package io.ashlar.sharding.jdbc;

import org.jspecify.annotations.NullMarked;
