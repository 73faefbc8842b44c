/** Transactions over several databases: sagas, try-confirm-cancel and two-phase commit. */
@NullMarked
package io.ashlar.sharding.transaction;

import org.jspecify.annotations.NullMarked;
