package io.ashlar.storage.log;

import org.jspecify.annotations.Nullable;

/**
 * The outcome of a log's recovery.
 *
 * <p>Later releases may add components, so use the accessors rather than a constructor or a record
 * pattern.
 *
 * @param records the number of records
 * @param corruption where the log was invalid and what was left out, or null if the log ended
 *     cleanly
 */
public record RecoveryResult(long records, @Nullable String corruption) {}
