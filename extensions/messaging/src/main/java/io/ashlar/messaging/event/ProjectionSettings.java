package io.ashlar.messaging.event;

import java.time.Duration;
import java.util.List;

/** The options of a projection. Its builder documents them. */
record ProjectionSettings(
    String name,
    int version,
    List<String> onCreate,
    List<String> onTakeOver,
    Duration pollInterval,
    Duration timeout) {}
