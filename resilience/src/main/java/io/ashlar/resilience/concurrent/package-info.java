/**
 * The rules for background work: how threads are created, where callbacks run, which context
 * follows a task, how long a caller waits, and how repeated failures are logged. Exported only to
 * other modules of Ashlar.
 */
@NullMarked
package io.ashlar.resilience.concurrent;

import org.jspecify.annotations.NullMarked;
