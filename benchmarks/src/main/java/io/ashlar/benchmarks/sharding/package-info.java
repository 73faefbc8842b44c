/** Queries on four PostgreSQL databases. */
@NullMarked
package io.ashlar.benchmarks.sharding;

import org.jspecify.annotations.NullMarked;
