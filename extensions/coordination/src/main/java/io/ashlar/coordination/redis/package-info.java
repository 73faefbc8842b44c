/** Locks on Redis, without fencing tokens. */
@NullMarked
package io.ashlar.coordination.redis;

import org.jspecify.annotations.NullMarked;
