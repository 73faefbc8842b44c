package io.ashlar.messaging.memory;

import static java.util.Objects.requireNonNull;

import io.ashlar.messaging.Bus;
import io.ashlar.messaging.Delivery;
import io.ashlar.messaging.Envelope;
import io.ashlar.messaging.MessagingException;
import io.ashlar.messaging.Position;
import io.ashlar.messaging.PositionStore;
import io.ashlar.messaging.Subscription;
import io.ashlar.messaging.engine.Checks;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.concurrent.Blocking;
import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Bus} in memory, for tests. It never deletes a message, and loses all of them with its
 * process, so it is no substitute for Kafka. A topic that is not created explicitly has two
 * partitions. Thread-safe.
 */
public final class MemoryBus implements Bus {
  private static final int DEFAULT_PARTITIONS = 2;

  // All state, including that of the topics, is guarded by this.
  private final Map<String, Topic> topics = new HashMap<>();
  private final Map<UUID, Object> latestSessions = new HashMap<>();
  private boolean isClosed;

  private record Topic(String id, List<List<Delivery>> partitions, Map<String, Group> groups) {
    Group group(String name) {
      return groups.computeIfAbsent(
          Checks.name("group", name), absent -> new Group(new ArrayList<>(), new HashMap<>()));
    }

    Position at(long offset) {
      return new Position(id, -1, offset, offset);
    }
  }

  /** The members of a consumer group, and its committed offsets by partition. */
  private record Group(List<Member> members, Map<Integer, Long> commits) {}

  /** Creates a bus without topics. */
  public MemoryBus() {}

  @Override
  public synchronized void createTopic(String topic, int partitions) {
    Checks.open(isClosed, this);
    Checks.range("partitions", partitions, 1, Checks.MAX_PARTITIONS);
    topics.computeIfAbsent(
        Checks.name("topic", topic),
        absent ->
            new Topic(
                UUID.randomUUID().toString(),
                Stream.<List<Delivery>>generate(ArrayList::new).limit(partitions).toList(),
                new HashMap<>()));
  }

  private synchronized Topic topic(String name) {
    createTopic(name, DEFAULT_PARTITIONS);
    return requireNonNull(topics.get(name));
  }

  @Override
  public synchronized void send(String topic, List<Envelope> envelopes) {
    Topic target = topic(topic);
    Waits.requireTimeLeft(toString());
    envelopes.forEach(envelope -> Checks.size(topic, envelope.sizeBytes(), maxMessageBytes(topic)));
    for (Envelope envelope : envelopes) {
      int partition = Math.floorMod(Objects.hashCode(envelope.key()), target.partitions().size());
      List<Delivery> log = target.partitions().get(partition);
      log.add(
          new Delivery(partition, log.size(), Instant.now(), envelope, target.at(log.size() + 1L)));
    }
    notifyAll();
  }

  @Override
  public synchronized Session openSession(String topic, UUID writerId) {
    Object session = new Object();
    latestSessions.put(writerId, session);
    return envelopes -> {
      synchronized (this) {
        if (!session.equals(latestSessions.get(writerId))) {
          throw new MessagingException(
              "a later session of " + writerId + " has fenced this one", null);
        }
        send(topic, envelopes);
      }
    };
  }

  @Override
  public Subscription subscribe(String topic, String group) {
    return join(topic, group, null);
  }

  @Override
  public Subscription subscribe(String topic, String group, PositionStore store) {
    return join(topic, group, requireNonNull(store, "store"));
  }

  private synchronized Subscription join(
      String topic, String group, @Nullable PositionStore store) {
    Member member = new Member(topic(topic), topic(topic).group(group), store);
    member.group.members().add(member);
    return member;
  }

  @Override
  public void read(String topic, int partition, Consumer<List<Delivery>> reader) {
    List<Delivery> log;
    synchronized (this) {
      List<List<Delivery>> partitions = topic(topic).partitions();
      log = partition < partitions.size() ? List.copyOf(partitions.get(partition)) : List.of();
    }
    reader.accept(log);
  }

  @Override
  public synchronized long lag(String topic, String group) {
    Checks.open(isClosed, this);
    Topic found = topics.get(topic);
    return found == null
        ? 0
        : found.partitions().stream().mapToLong(List::size).sum()
            - found.group(group).commits().values().stream().mapToLong(Long::longValue).sum();
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    notifyAll();
  }

  @Override
  public String toString() {
    return "MemoryBus";
  }

  private final class Member implements Subscription {
    private final Topic topic;
    private final Group group;
    private final @Nullable PositionStore store;

    /** The next offset of each assigned partition, or empty if the partition is stopped. */
    private final Map<Integer, Optional<Long>> offsets = new ConcurrentSkipListMap<>();

    Member(Topic topic, Group group, @Nullable PositionStore store) {
      this.topic = topic;
      this.group = group;
      this.store = store;
    }

    @Override
    public List<Delivery> poll(Duration maxWait) {
      Deadline deadline = Waits.within(maxWait);
      Map<Integer, Long> assigned = assignedCommits();
      offsets.keySet().retainAll(assigned.keySet());
      // Outside of the monitor, because the store may wait for its database.
      assigned.forEach((partition, commit) -> {
        if (!offsets.containsKey(partition)) {
          offsets.put(partition, store == null ? Optional.of(commit) : load(store, partition));
        }
      });
      synchronized (MemoryBus.this) {
        List<Delivery> deliveries = read();
        while (deliveries.isEmpty() && !deadline.hasPassed() && !isClosed) {
          try {
            Blocking.managed(() -> {
              TimeUnit.NANOSECONDS.timedWait(MemoryBus.this, deadline.leftNanos());
              return true;
            });
          } catch (InterruptedException e) {
            throw Waits.interrupted("poll", e);
          }
          deliveries = read();
        }
        return deliveries;
      }
    }

    /**
     * Assigns the partitions to the members in round-robin order, and returns the committed offsets
     * of this member's partitions.
     */
    private Map<Integer, Long> assignedCommits() {
      synchronized (MemoryBus.this) {
        int index = group.members().indexOf(this);
        Checks.open(isClosed || index < 0, "the subscription");
        Map<Integer, Long> assigned = new HashMap<>();
        for (int i = index; i < topic.partitions().size(); i += group.members().size()) {
          assigned.put(i, group.commits().getOrDefault(i, 0L));
        }
        return assigned;
      }
    }

    private Optional<Long> load(PositionStore positions, int partition) {
      // A restored database may lack a position that the group has committed here.
      Position stored = positions.load(partition, topic.at(0)).orElse(null);
      if (stored == null) {
        return Optional.empty();
      } else if (stored.equals(Position.OLDEST)) {
        return Optional.of(0L);
      } else if (stored.topicId().equals(topic.id()) && stored.offset() <= end(partition)) {
        return Optional.of(stored.offset());
      }
      positions.stop(partition, "the topic was truncated or created again");
      return Optional.empty();
    }

    private int end(int partition) {
      synchronized (MemoryBus.this) {
        return topic.partitions().get(partition).size();
      }
    }

    private List<Delivery> read() {
      List<Delivery> deliveries = new ArrayList<>();
      positions()
          .forEach((partition, position) -> {
            List<Delivery> log = topic.partitions().get(partition);
            deliveries.addAll(log.subList((int) position.offset(), log.size()));
            offsets.put(partition, Optional.of((long) log.size()));
          });
      return deliveries;
    }

    @Override
    public void commit() {
      synchronized (MemoryBus.this) {
        positions()
            .forEach((partition, position) -> group.commits().put(partition, position.offset()));
      }
    }

    @Override
    public Map<Integer, Position> positions() {
      Map<Integer, Position> positions = new TreeMap<>();
      offsets.forEach((partition, next) ->
          next.ifPresent(offset -> positions.put(partition, topic.at(offset))));
      return positions;
    }

    @Override
    public void reload(int partition) {
      offsets.remove(partition);
    }

    @Override
    public void close() {
      synchronized (MemoryBus.this) {
        group.members().remove(this);
      }
    }

    @Override
    public String toString() {
      return "the subscription has the partitions " + offsets.keySet();
    }
  }
}
