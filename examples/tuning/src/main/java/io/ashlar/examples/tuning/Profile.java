package io.ashlar.examples.tuning;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordedFrame;
import jdk.jfr.consumer.RecordingFile;

/**
 * The events of the JDK's flight recorder that a flame graph shows. A profile of the CPU alone
 * would miss most problems here, because a thread that waits uses none.
 */
enum Profile {
  WORK("time on the CPU or waiting for the database", "jdk.ExecutionSample", "jdk.SocketRead"),
  WALL_CLOCK(
      "wall-clock time",
      "jdk.ExecutionSample",
      "jdk.SocketRead",
      "jdk.ThreadPark",
      "jdk.JavaMonitorEnter"),
  ALLOCATION("allocated bytes", "jdk.ObjectAllocationSample");

  private static final Duration PERIOD = Duration.ofMillis(10);

  final String meaning;

  @SuppressWarnings("ImmutableEnumChecker") // List.of
  private final List<String> events;

  Profile(String meaning, String... events) {
    this.meaning = meaning;
    this.events = List.of(events);
  }

  Recording start() {
    Recording recording = new Recording();
    for (String event : events) {
      // Each event ignores the settings that it does not have.
      recording
          .enable(event)
          .withStackTrace()
          .withThreshold(Duration.ZERO)
          .withPeriod(PERIOD)
          .with("throttle", this == ALLOCATION ? "1000/s" : "off");
    }
    recording.start();
    return recording;
  }

  /** Ends a recording, and returns the stacks of the threads that served requests. */
  static FlameGraph stop(Recording recording) throws IOException {
    FlameGraph graph = new FlameGraph();
    Path file = Files.createTempFile("tuning-", ".jfr");
    try (recording) {
      recording.stop();
      recording.dump(file);
      try (RecordingFile events = new RecordingFile(file)) {
        while (events.hasMoreEvents()) {
          add(events.readEvent(), graph);
        }
      }
    } finally {
      Files.delete(file);
    }
    return graph;
  }

  private static void add(RecordedEvent event, FlameGraph graph) {
    List<String> stack = new ArrayList<>();
    for (RecordedFrame frame :
        event.getStackTrace() == null
            ? List.<RecordedFrame>of()
            : event.getStackTrace().getFrames()) {
      String type = frame.getMethod().getType().getName();
      if (!type.contains("$Lambda") && !type.startsWith("java.lang.invoke.")) {
        stack.add(0, type + "." + frame.getMethod().getName());
      }
    }
    int root = stack.indexOf(HistoryService.class.getName() + ".serve");
    if (root < 0) {
      return;
    }
    String type = event.getEventType().getName();
    long weight =
        switch (type) {
          case "jdk.ExecutionSample" -> PERIOD.toNanos();
          case "jdk.ObjectAllocationSample" -> event.getLong("weight");
          default -> {
            stack.add("[" + event.getEventType().getLabel() + "]");
            yield event.getDuration().toNanos();
          }
        };
    graph.add(stack.subList(root, stack.size()), weight);
  }
}
