/** The tables and functions in PostgreSQL, as plain SQL files. */
@NullMarked
package io.ashlar.messaging.schema;

import org.jspecify.annotations.NullMarked;
