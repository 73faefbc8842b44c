/** Scheduled jobs that run on one instance at a time, with ShedLock. */
@NullMarked
package io.ashlar.coordination.shedlock;

import org.jspecify.annotations.NullMarked;
