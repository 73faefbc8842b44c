/**
 * Everything that backends share. A backend implements {@code LockBackend}, {@code Store} and
 * {@code Directory}. Not exported.
 */
@NullMarked
package io.ashlar.coordination.engine;

import org.jspecify.annotations.NullMarked;
