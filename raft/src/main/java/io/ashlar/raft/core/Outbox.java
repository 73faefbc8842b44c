package io.ashlar.raft.core;

import io.ashlar.raft.protocol.Entry;
import io.ashlar.raft.protocol.Message;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects the output of the current iteration. */
final class Outbox {
  private List<Message> messages = new ArrayList<>();
  private List<Message> messagesAfterPersist = new ArrayList<>();
  private List<ReadReady> reads = new ArrayList<>();
  private List<RoleChange> roleChanges = new ArrayList<>();
  private final List<LogRead> logReads = new ArrayList<>();
  private long lastLogRead;

  void send(Message message, boolean immediately) {
    (immediately ? messages : messagesAfterPersist).add(message);
  }

  void serveRead(long ticket, long index) {
    reads.add(new ReadReady(ticket, index));
  }

  LogRead requestEntries(long first, long last, long maxBytes) {
    LogRead read = new LogRead(++lastLogRead, first, last, maxBytes);
    logReads.add(read);
    return read;
  }

  void report(RoleChange change) {
    roleChanges.add(change);
  }

  boolean isEmpty() {
    return messages.isEmpty()
        && messagesAfterPersist.isEmpty()
        && logReads.isEmpty()
        && reads.isEmpty()
        && roleChanges.isEmpty();
  }

  /** Returns everything and starts again. The lists of an output never change afterwards. */
  Output take(@Nullable Persist persist, List<Entry> committed) {
    if (isEmpty()) {
      return new Output(persist, List.of(), List.of(), committed, List.of(), List.of(), List.of());
    }
    Output output =
        new Output(
            persist,
            messages,
            messagesAfterPersist,
            committed,
            List.copyOf(logReads),
            reads,
            roleChanges);
    logReads.clear();
    messages = new ArrayList<>();
    messagesAfterPersist = new ArrayList<>();
    reads = new ArrayList<>();
    roleChanges = new ArrayList<>();
    return output;
  }
}
