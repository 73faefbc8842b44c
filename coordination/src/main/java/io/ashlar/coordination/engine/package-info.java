/**
 * Everything that back ends share. A back end implements {@code LockBackend}, and perhaps {@code
 * Registers}, {@code Store} and {@code Directory}. Not exported.
 */
@NullMarked
package io.ashlar.coordination.engine;

import org.jspecify.annotations.NullMarked;
