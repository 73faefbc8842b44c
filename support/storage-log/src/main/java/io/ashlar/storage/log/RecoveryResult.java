package io.ashlar.storage.log;

import org.jspecify.annotations.Nullable;

/**
 * The outcome of a log's recovery.
 *
 * @param records the number of records
 * @param corruption where the log was invalid and what was left out, or null if the log ended
 *     cleanly
 */
public record RecoveryResult(long records, @Nullable String corruption) {}
