package io.ashlar.messaging.inbox;

import java.time.Instant;

/**
 * A partition that a group no longer reads, because its position has disappeared from the log.
 * Messages may have been lost, so it waits for {@link Inbox#resume}.
 *
 * @param partition the partition, from 0
 * @param reason whether retention deleted unread messages, or the log was truncated or recreated
 * @param advancedAt when the group last advanced in this partition. If the group was lagging, lost
 *     messages can be older than this
 */
public record StoppedPartition(int partition, String reason, Instant advancedAt) {}
