/** SQL as PostgreSQL's tokens, and the clauses of a statement. Not exported. */
@NullMarked
package io.ashlar.sharding.sql;

import org.jspecify.annotations.NullMarked;
