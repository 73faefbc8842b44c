package io.ashlar.messaging.inbox;

import io.ashlar.messaging.Delivery;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * Finds the retained messages of a stopped partition that the group would handle again, because it
 * may have received them before and their ids have been purged. Used once, by one thread.
 *
 * <p>A message cannot have been received if it was produced after the partition last advanced. Its
 * id cannot have been purged if it was produced within the retention time.
 */
final class ResumeCheck {
  private final ConsumerGroup group;
  private final InboxSettings settings;
  private final StoppedPartition stopped;
  private final Instant horizon;
  private long unknown;
  private Instant oldestUnknown = Instant.MAX;

  ResumeCheck(ConsumerGroup group, InboxSettings settings, StoppedPartition stopped) {
    this.group = group;
    this.settings = settings;
    this.stopped = stopped;
    this.horizon = Instant.now().minus(settings.retention());
  }

  /** Reads the whole partition, and throws if it has such a message. */
  void run() {
    settings.bus().read(group.topic(), stopped.partition(), this::check);
    if (unknown > 0) {
      throw new IllegalStateException(
          "partition %d of %s stays stopped, because %d of its messages, the oldest from %s, are older than the inbox's retention of %s and may have been handled already. Delete those records from the topic, or call resumeAllowingDuplicates"
              .formatted(stopped.partition(), group, unknown, oldestUnknown, settings.retention()));
    }
  }

  private void check(List<Delivery> batch) {
    List<ReceivedMessage> messages =
        batch.stream()
            .map(delivery -> ReceivedMessage.of(delivery, group.topic(), settings.idHeader()))
            .toList();
    // Renewing the known ids keeps the purge from deleting them before the group has caught up.
    Set<UUID> known = group.renewIds(messages.stream().map(message -> message.idHash).toList());
    for (ReceivedMessage message : messages) {
      if (!known.contains(message.idHash)
          && message.producedAt.isBefore(horizon)
          && !message.producedAt.isAfter(stopped.advancedAt())) {
        unknown++;
        oldestUnknown = Collections.min(List.of(oldestUnknown, message.producedAt));
      }
    }
  }
}
