package io.ashlar.storage.lsm.examples;

import static io.ashlar.storage.log.StorageCodec.ints;
import static io.ashlar.storage.log.StorageCodec.longs;
import static io.ashlar.storage.log.StorageCodec.strings;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.log.StorageCodec;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.Snapshot;
import io.ashlar.storage.lsm.TypedCursor;
import io.ashlar.storage.lsm.TypedStore;
import io.ashlar.storage.lsm.WriteBatch;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Named views with records as keys and values, in a chat application. */
class TypedViewsExampleTest {
  // snippet: codecs
  record MessageKey(String inbox, Instant sentAt, long id) {}

  record Message(String sender, String text) {}

  static final StorageCodec<MessageKey> KEYS = StorageCodec.recordKeys(MessageKey.class);
  static final StorageCodec<Message> VALUES = StorageCodec.recordValues(Message.class);

  // end

  private static final Instant NOON = Instant.parse("2030-01-01T12:00:00Z");

  private LsmStore store;
  private TypedStore<MessageKey, Message> messages;
  private TypedStore<String, Integer> unread;

  @BeforeEach
  void open(@TempDir Path directory) {
    store = LsmStore.open(directory);
    // snippet: views
    TypedStore<MessageKey, Message> messages = store.typed("messages", KEYS, VALUES);
    TypedStore<String, Integer> unread = store.typed("unread", strings(), ints());
    // end
    this.messages = messages;
    this.unread = unread;
  }

  @AfterEach
  void close() {
    store.close();
  }

  // snippet: deliver
  void deliver(MessageKey key, Message message) {
    boolean done = false;
    while (!done) {
      try (Snapshot before = store.snapshot()) {
        int count = unread.at(before).getOrDefault(key.inbox(), 0);
        WriteBatch batch =
            new WriteBatch().put(messages, key, message).put(unread, key.inbox(), count + 1);
        done = store.writeIfUnchanged(batch, before, List.of(unread.rawKey(key.inbox())));
      }
    }
  }

  // end

  @Test
  void viewsWithTheSameKeysDoNotOverwriteEachOther() {
    TypedStore<Long, String> users = store.typed("users", longs(), strings());
    TypedStore<Long, String> orders = store.typed("orders", longs(), strings());

    users.put(1L, "Ann");
    orders.put(1L, "two pounds of tea");

    assertThat(users.get(1L)).isEqualTo("Ann");
    assertThat(orders.get(1L)).isEqualTo("two pounds of tea");
  }

  @Test
  void inboxIsReadFromItsNewestMessage() {
    deliver(new MessageKey("ann", NOON, 1), new Message("bob", "Lunch?"));
    deliver(new MessageKey("ann", NOON.plusSeconds(5), 2), new Message("bob", "At one?"));
    deliver(new MessageKey("anna", NOON.plusSeconds(9), 3), new Message("cem", "Hi Anna"));

    // snippet: newest
    List<Message> newest = new ArrayList<>();
    try (TypedCursor<MessageKey, Message> cursor = messages.cursorWithPrefix("ann")) {
      for (cursor.seekToLast(); cursor.isValid() && newest.size() < 20; cursor.prev()) {
        newest.add(cursor.value());
      }
    }
    // end

    assertThat(newest).extracting(Message::text).containsExactly("At one?", "Lunch?");
  }

  @Test
  void snapshotShowsSeveralViewsAsOfOneMoment() {
    deliver(new MessageKey("ann", NOON, 1), new Message("bob", "Lunch?"));
    List<String> lines = new ArrayList<>();

    // snippet: several views
    try (Snapshot snapshot = store.snapshot()) {
      store.write(new WriteBatch().deletePrefix(messages, "ann").delete(unread, "ann"));

      lines.add(unread.at(snapshot).get("ann") + " unread"); // as before the batch
      for (Map.Entry<MessageKey, Message> entry : messages.at(snapshot).entriesWithPrefix("ann")) {
        lines.add(entry.getValue().text());
      }
    }
    // end

    assertThat(lines).containsExactly("1 unread", "Lunch?");
    assertThat(unread.get("ann")).isNull();
    assertThat(messages.get(new MessageKey("ann", NOON, 1))).isNull();
  }
}
