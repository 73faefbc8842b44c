/** The transactional outbox: a message is sent if and only if its transaction commits. */
@NullMarked
package io.ashlar.messaging.outbox;

import org.jspecify.annotations.NullMarked;
