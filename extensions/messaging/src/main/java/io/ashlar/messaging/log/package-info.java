/** The embedded bus: topics, partitions and consumer groups in one process. */
@NullMarked
package io.ashlar.messaging.log;

import org.jspecify.annotations.NullMarked;
