package io.ashlar.raft.core;

import io.ashlar.raft.protocol.Entry;
import io.ashlar.raft.protocol.Message;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Everything that one iteration of a core has produced. The engine must carry it out.
 *
 * <p>There are two classes of messages, because a member must never promise what a power loss could
 * make it forget (paper, section 5.1: a member updates its stable storage before it responds).
 * {@link #messages} depend on nothing that is not durable yet. {@link #messagesAfterPersist}
 * contain votes, acknowledgements and new terms: they may be sent only when {@link #persist} and
 * every earlier write are durable. An engine that passes both to one first-in-first-out log thread
 * meets this rule automatically, even for an output that has such messages and no write.
 *
 * @param persist what to write, null if nothing has changed
 * @param messages the messages that may be sent immediately
 * @param messagesAfterPersist the messages to send once all writes so far are durable
 * @param committed entries for the state machine, in order; each is committed and on this member's
 *     disk
 * @param logReads entries to read from the disk
 * @param reads reads that were confirmed or rejected
 * @param roleChanges changes of role, term or leader, oldest first
 */
public record Output(
    @Nullable Persist persist,
    List<Message> messages,
    List<Message> messagesAfterPersist,
    List<Entry> committed,
    List<LogRead> logReads,
    List<ReadReady> reads,
    List<RoleChange> roleChanges) {}
