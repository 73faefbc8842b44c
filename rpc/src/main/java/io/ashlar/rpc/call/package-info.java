/** What client and server share: method signatures, failures, statistics and threads. */
@NullMarked
package io.ashlar.rpc.call;

import org.jspecify.annotations.NullMarked;
