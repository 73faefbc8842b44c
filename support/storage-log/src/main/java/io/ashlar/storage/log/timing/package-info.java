/** The counters behind the timings in the statistics of the log, the stores and Raft. */
@NullMarked
package io.ashlar.storage.log.timing;

import org.jspecify.annotations.NullMarked;
