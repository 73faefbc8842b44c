package io.ashlar.messaging.inbox;

/**
 * The messages that a consumer group has received, but not handled.
 *
 * @param retrying keys whose first message waits for a retry
 * @param dead keys whose first message waits for an operator
 * @param stored all messages of these keys
 * @param stopped partitions that are stopped because messages may have been lost
 */
public record InboxBacklog(long retrying, long dead, long stored, long stopped) {}
