/** The transactional inbox: the writes of a handler commit exactly once for each message. */
@NullMarked
package io.ashlar.messaging.inbox;

import org.jspecify.annotations.NullMarked;
