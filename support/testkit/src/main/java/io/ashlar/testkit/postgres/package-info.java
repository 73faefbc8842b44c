/** A real PostgreSQL server for tests. */
@NullMarked
package io.ashlar.testkit.postgres;

import org.jspecify.annotations.NullMarked;
