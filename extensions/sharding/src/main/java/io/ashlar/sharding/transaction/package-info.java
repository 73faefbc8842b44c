/** Sagas and try-confirm-cancel: {@link io.ashlar.sharding.transaction.Saga}. */
@NullMarked
package io.ashlar.sharding.transaction;

import org.jspecify.annotations.NullMarked;
