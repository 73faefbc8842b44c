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
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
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
  private final IntFunction<DataSource> dataSourceByIsolation;
  private final Bus bus;
  private final Serializer serializer;
  private final Tracing tracing;
  private final ConfigurableListableBeanFactory beans;

  // Changed while holding this object's monitor.
  private final Map<String, Inbox> running = new ConcurrentHashMap<>();
  private final List<Consumer<Inbox>> subscribers = new ArrayList<>();
  private volatile boolean isRunning;

  Inboxes(
      Map<String, MessagingProperties.Group> groups,
      IntFunction<DataSource> dataSourceByIsolation,
      Bus bus,
      Serializer serializer,
      Tracing tracing,
      ConfigurableListableBeanFactory beans) {
    this.groups = groups;
    this.dataSourceByIsolation = dataSourceByIsolation;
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

  /** Passes the current inboxes and each later one to a subscriber. */
  synchronized void follow(Consumer<Inbox> subscriber) {
    subscribers.add(subscriber);
    running.values().forEach(subscriber);
  }

  @Override
  public void start() {
    List<ListenerMethod> listeners = ListenerMethod.findAll(beans);
    requireListenerForEachGroup(listeners);
    List<InboxBuilder> builders =
        listeners.stream()
            .collect(Collectors.groupingBy(ListenerMethod::inboxName))
            .values()
            .stream()
            .map(this::builder)
            .toList();
    try {
      builders.forEach(builder -> register(builder.build()));
    } catch (RuntimeException e) {
      stop();
      throw e;
    }
    isRunning = true;
  }

  private synchronized void register(Inbox inbox) {
    running.put(inbox.name(), inbox);
    subscribers.forEach(subscriber -> subscriber.accept(inbox));
  }

  private void requireListenerForEachGroup(List<ListenerMethod> listeners) {
    List<String> names = listeners.stream().map(ListenerMethod::inboxName).toList();
    for (String group : groups.keySet()) {
      if (listeners.stream().noneMatch(listener -> listener.group().equals(group))) {
        throw new IllegalArgumentException(
            SECTION.child(group).prefix() + " matches no @InboxListener; there are " + names);
      }
    }
  }

  private InboxBuilder builder(List<ListenerMethod> listeners) {
    ListenerMethod listener = listeners.get(0);
    if (listeners.stream().anyMatch(other -> other.isolation() != listener.isolation())) {
      throw new IllegalArgumentException(
          "@InboxListener methods of one topic and group must declare the same isolation level: "
              + listeners.stream().map(ListenerMethod::method).toList());
    }
    DataSource dataSource = dataSourceByIsolation.apply(listener.isolation());
    InboxBuilder builder =
        Inbox.builder(dataSource, bus, listener.topic(), listener.group())
            .serializer(serializer)
            .tracing(tracing);
    listeners.forEach(method -> method.registerWith(builder));
    MessagingProperties.Group group = groups.get(listener.group());
    if (group != null) {
      Section section = SECTION.child(listener.group());
      section.set("concurrency", group.concurrency(), builder::concurrency);
      section.set("max-attempts", group.maxAttempts(), builder::maxAttempts);
      section.set("timeout", group.timeout(), builder::timeout);
      section.set("poll-interval", group.pollInterval(), builder::pollInterval);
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
