package io.ashlar.spring.messaging;

import io.ashlar.messaging.Bus;
import io.ashlar.messaging.Serializer;
import io.ashlar.messaging.Tracing;
import io.ashlar.messaging.inbox.Inbox;
import io.ashlar.messaging.inbox.InboxBuilder;
import io.ashlar.spring.HealthCheck;
import io.ashlar.spring.InboxListener;
import io.ashlar.spring.config.Section;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.SmartLifecycle;

/**
 * The inboxes of all {@link InboxListener} methods. They start once every bean exists, and finish
 * their transactions before any bean is destroyed. Thread-safe.
 */
public final class Inboxes implements SmartLifecycle, HealthCheck {
  private static final Section SECTION = AshlarMessagingAutoConfiguration.SECTION.child("inboxes");

  private final Map<String, MessagingProperties.Group> groups;
  private final DataSource dataSource;
  private final Bus bus;
  private final Serializer serializer;
  private final Tracing tracing;
  private final ConfigurableListableBeanFactory beans;

  // Changed while holding this object's monitor.
  private final Map<String, Inbox> running = new ConcurrentHashMap<>();
  private final List<Consumer<Inbox>> followers = new ArrayList<>();
  private volatile boolean isRunning;

  Inboxes(
      Map<String, MessagingProperties.Group> groups,
      DataSource dataSource,
      Bus bus,
      Serializer serializer,
      Tracing tracing,
      ConfigurableListableBeanFactory beans) {
    this.groups = groups;
    this.dataSource = dataSource;
    this.bus = bus;
    this.serializer = serializer;
    this.tracing = tracing;
    this.beans = beans;
  }

  /**
   * Returns an inbox, for example to list and retry its dead letters.
   *
   * @param topic the topic of a listener
   * @param group its consumer group
   * @return the running inbox
   * @throws IllegalArgumentException if there is none
   */
  public Inbox get(String topic, String group) {
    Inbox inbox = running.get(group + "/" + topic);
    if (inbox == null) {
      throw new IllegalArgumentException(
          "no inbox " + group + "/" + topic + " is running, only " + running.keySet());
    }
    return inbox;
  }

  /** Passes the present inboxes and each later one to a follower. */
  synchronized void follow(Consumer<Inbox> follower) {
    followers.add(follower);
    running.values().forEach(follower);
  }

  @Override
  public void start() {
    List<ListenerMethod> listeners = ListenerMethod.findAll(beans);
    check(listeners);
    try {
      for (ListenerMethod listener : listeners) {
        started(
            builder(listener)
                .build(listener.payloadType(), (connection, message) -> listener.call(message)));
      }
    } catch (RuntimeException e) {
      stop();
      throw e;
    }
    isRunning = true;
  }

  private synchronized void started(Inbox inbox) {
    running.put(inbox.name(), inbox);
    followers.forEach(follower -> follower.accept(inbox));
  }

  private void check(List<ListenerMethod> listeners) {
    Set<String> names = new HashSet<>();
    for (ListenerMethod listener : listeners) {
      if (!names.add(listener.group() + "/" + listener.topic())) {
        throw new IllegalArgumentException(
            "@InboxListener "
                + listener.method()
                + " has the topic and group of another method, so each would get"
                + " only some of the messages: give it a group of its own");
      }
    }
    for (String group : groups.keySet()) {
      if (listeners.stream().noneMatch(listener -> listener.group().equals(group))) {
        throw new IllegalArgumentException(
            SECTION.child(group).prefix() + " matches no @InboxListener; there are " + names);
      }
    }
  }

  private InboxBuilder builder(ListenerMethod listener) {
    InboxBuilder builder =
        Inbox.builder(dataSource, bus, listener.topic(), listener.group())
            .serializer(serializer)
            .tracing(tracing);
    // The inbox cannot see the SQL of a listener, so a batch would share its settings and entities.
    builder.maxBatch(1);
    MessagingProperties.Group group = groups.get(listener.group());
    if (group != null) {
      Section section = SECTION.child(listener.group());
      section.set("concurrency", group.concurrency(), builder::concurrency);
      section.set("max-batch", group.maxBatch(), builder::maxBatch);
      section.set("max-attempts", group.maxAttempts(), builder::maxAttempts);
      section.set("timeout", group.timeout(), builder::timeout);
      section.set("id-header", group.idHeader(), builder::idHeader);
      section.set("retention", group.retention(), builder::retention);
    }
    return builder;
  }

  @Override
  public void stop() {
    isRunning = false;
    running.values().forEach(Inbox::close);
    running.clear();
  }

  @Override
  public boolean isRunning() {
    return isRunning;
  }

  @Override
  public String name() {
    return "inboxes";
  }

  @Override
  public Map<String, ?> healthDetails() {
    Map<String, String> details = new TreeMap<>();
    running.forEach((name, inbox) -> details.put(name, inbox.stats().toString()));
    return details;
  }
}
