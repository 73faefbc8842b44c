/** Threads, transactions, retries and argument checks. Not exported. */
@NullMarked
package io.ashlar.messaging.engine;

import org.jspecify.annotations.NullMarked;
