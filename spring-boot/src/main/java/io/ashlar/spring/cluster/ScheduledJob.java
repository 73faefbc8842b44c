package io.ashlar.spring.cluster;

import io.ashlar.raft.RaftException;
import io.ashlar.raft.map.ReplicatedMap;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.support.CronExpression;

/**
 * Decides whether this instance runs a scheduled method now.
 *
 * @param key holds the token and the start of the last run
 * @param next returns the earliest start after a given one
 */
record ScheduledJob(String key, UnaryOperator<Instant> next, boolean isCron) {
  private static final Logger LOG = LoggerFactory.getLogger(ScheduledJob.class);

  /** A scheduler may fire slightly before the instant of its cron expression. */
  private static final Duration TOLERANCE = Duration.ofMillis(100);

  static ScheduledJob of(String name, Scheduled schedule, UnaryOperator<String> resolver) {
    String key = "ashlar/leader-only/" + name;
    String cron = resolver.apply(schedule.cron());
    if (CronExpression.isValidExpression(cron)) {
      String zone = resolver.apply(schedule.zone());
      ZoneId id = zone.isEmpty() ? ZoneId.systemDefault() : ZoneId.of(zone);
      return new ScheduledJob(
          key,
          last -> {
            ZonedDateTime due = CronExpression.parse(cron).next(last.plus(TOLERANCE).atZone(id));
            return due == null ? Instant.MAX : due.toInstant().minus(TOLERANCE);
          },
          true);
    }
    String text = resolver.apply(schedule.fixedRateString() + schedule.fixedDelayString());
    Duration period =
        text.isEmpty()
            ? Duration.of(
                Math.max(schedule.fixedRate(), schedule.fixedDelay()),
                schedule.timeUnit().toChronoUnit())
            : DurationStyle.detectAndParse(text, schedule.timeUnit().toChronoUnit());
    return new ScheduledJob(key, last -> last.plus(period), false);
  }

  /** Records a run, and returns whether it may begin. */
  boolean claim(long token, ReplicatedMap map, Instant now) {
    try {
      byte[] last = map.get(key);
      if (last != null) {
        ByteBuffer fields = ByteBuffer.wrap(last);
        long lastToken = fields.getLong();
        // Within one leadership, the scheduler keeps the period.
        boolean isDue =
            (lastToken == token && !isCron)
                || !now.isBefore(next.apply(Instant.ofEpochMilli(fields.getLong())));
        if (lastToken > token || !isDue) {
          return false;
        }
      }
      return map.compareAndSet(
          key,
          last,
          ByteBuffer.allocate(2 * Long.BYTES).putLong(token).putLong(now.toEpochMilli()).array());
    } catch (RaftException e) {
      LOG.atWarn()
          .addKeyValue("name", key)
          .addKeyValue("cause", e.getMessage())
          .log("{} is skipped: {}", key, e.getMessage());
      return false;
    }
  }
}
