package io.ashlar.examples.course.homework;

import io.ashlar.examples.course.homework.quorum.Message;
import io.ashlar.examples.course.homework.quorum.Message.Read;
import io.ashlar.examples.course.homework.quorum.Message.ReadReply;
import io.ashlar.examples.course.homework.quorum.Message.Write;
import io.ashlar.examples.course.homework.quorum.Message.WriteReply;
import io.ashlar.examples.course.homework.quorum.Version;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/** What has happened in a cluster. A failure shows the last events that concern its key. */
final class QuorumJournal {
  private static final int MAX_EVENTS_SHOWN = 16;

  /** An event, and its key, or null if it concerns all keys. */
  private record Event(long millis, String key, String description) {}

  private record Request(String coordinator, long id) {}

  private final LongSupplier millis;
  private final List<Event> events = new ArrayList<>();

  /** A reply has no key, so the journal looks it up by the request. */
  private final Map<Request, String> keys = new HashMap<>();

  private String latestKey;

  QuorumJournal(LongSupplier millis) {
    this.millis = millis;
  }

  void add(String key, String description) {
    events.add(new Event(millis.getAsLong(), key, description));
    latestKey = key == null ? latestKey : key;
  }

  void addRequest(String coordinator, Message message) {
    if (message instanceof Write write) {
      keys.put(new Request(coordinator, write.id()), write.key());
    } else if (message instanceof Read read) {
      keys.put(new Request(coordinator, read.id()), read.key());
    }
  }

  void addDelivery(String receiver, String sender, Message message) {
    String text = sender + " -> " + receiver + ": ";
    if (message instanceof Write write) {
      add(write.key(), text + "Write #" + write.id() + " " + describe(write.versions()));
    } else if (message instanceof Read read) {
      add(read.key(), text + "Read #" + read.id());
    } else if (message instanceof WriteReply reply) {
      add(keys.get(new Request(receiver, reply.id())), text + "WriteReply #" + reply.id());
    } else if (message instanceof ReadReply reply) {
      add(
          keys.get(new Request(receiver, reply.id())),
          text + "ReadReply #" + reply.id() + " " + describe(reply.versions()));
    }
  }

  /** Returns the key that a failure concerns, or null if no call has been made. */
  String latestKey() {
    return latestKey;
  }

  /** Makes a key the one that a failure concerns. */
  void focusOn(String key) {
    latestKey = key;
  }

  /** Returns the last events of the latest key, each on a line of its own. */
  String tell() {
    List<Event> relevant =
        events.stream()
            .filter(event -> event.key == null || Objects.equals(event.key, latestKey))
            .toList();
    return relevant.stream()
        .skip(Math.max(0, relevant.size() - MAX_EVENTS_SHOWN))
        .map(event -> "%6d ms  %s\n".formatted(event.millis, event.description))
        .collect(Collectors.joining());
  }

  static String describe(List<Version> versions) {
    return versions.stream()
        .map(each -> "%s at %d ms %s".formatted(each.value(), each.timestamp(), each.clock()))
        .toList()
        .toString();
  }
}
