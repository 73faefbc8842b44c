package io.ashlar.messaging.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.scheduling.support.CronExpression;

class CronTest {
  private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");

  private static List<String> times(String expression, String after, int count) {
    Cron cron = Cron.of(expression, BERLIN);
    return Stream.iterate(
            OffsetDateTime.parse(after).toInstant(), time -> cron.next(time).orElseThrow())
        .skip(1)
        .limit(count)
        .map(time -> time.atZone(BERLIN).toOffsetDateTime().toString().substring(5))
        .toList();
  }

  @Test
  void missingLocalTimeRunsWhenTheClockJumps() {
    assertThat(times("30 2 * * *", "2025-03-29T00:00+01:00", 3))
        .containsExactly("03-29T02:30+01:00", "03-30T03:00+02:00", "03-31T02:30+02:00");
    assertThat(times("0 0,30 2,3 * * *", "2025-03-30T00:00+01:00", 3))
        .containsExactly("03-30T03:00+02:00", "03-30T03:30+02:00", "03-31T02:00+02:00");
  }

  @Test
  void doubledLocalTimeRunsOnce() {
    assertThat(times("30 2 * * *", "2025-10-25T12:00+02:00", 2))
        .containsExactly("10-26T02:30+02:00", "10-27T02:30+01:00");
    assertThat(times("30 2 * * *", "2025-10-26T02:10+01:00", 1))
        .containsExactly("10-27T02:30+01:00");
  }

  @Test
  void hourlyExpressionKeepsItsInterval() {
    assertThat(times("30 * * * *", "2025-10-26T01:45+02:00", 3))
        .containsExactly("10-26T02:30+02:00", "10-26T02:30+01:00", "10-26T03:30+01:00");
    assertThat(times("30 * * * *", "2025-03-30T01:00+01:00", 2))
        .containsExactly("03-30T01:30+01:00", "03-30T03:30+02:00");
    assertThat(times("@hourly", "2025-10-26T01:45+02:00", 2))
        .containsExactly("10-26T02:00+02:00", "10-26T02:00+01:00");
  }

  @Test
  void findsATimeBeyondSeveralClockChanges() {
    assertThat(times("0 12 29 2 *", "2025-01-01T00:00+01:00", 1))
        .containsExactly("02-29T12:00+01:00");
    assertThat(times("0 9 * * MON-FRI", "2025-07-04T09:00:00.5+02:00", 1))
        .containsExactly("07-07T09:00+02:00");
  }

  @Test
  void afterAnOutageOnlyTheLatestTimeIsDue() {
    Cron everySecond = Cron.of("* * * * * *", ZoneOffset.UTC);
    Cron daily = Cron.of("0 6 * * *", ZoneOffset.UTC);
    Instant last = Instant.parse("2025-01-01T06:00:00.250Z");
    Instant now = Instant.parse("2026-01-01T05:00:00.700Z");

    assertThat(everySecond.due(last, now)).contains(Instant.parse("2026-01-01T05:00:00Z"));
    assertThat(daily.due(last, now)).contains(Instant.parse("2025-12-31T06:00:00Z"));
    assertThat(daily.due(now, now)).isEmpty();
  }

  @Test
  void rejectsAnInvalidOrImpossibleExpression() {
    for (String expression :
        List.of(
            "",
            "61 * * * *",
            "* * *",
            "0 0 30 2 *",
            "0 0 1 * MON",
            "0 0 * * */2",
            "0 0 0 LW * *",
            "0 0 22-2 * * *",
            "0 0 0 0 * *")) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> Cron.of(expression, BERLIN))
          .withMessageContaining("cron=\"" + expression);
    }
  }

  /** The list "15,L" once lost its last day, and a weekday step began on Sunday. */
  @Test
  void agreesWithSpring() {
    for (String time : List.of("0 0 9", "5/20 */25 1-20/7,23")) {
      for (String day : List.of("*", "?", "15,L", "L", "*/10", "2/9", "1-7,31")) {
        for (String month : List.of("*", "*/5", "feb-APR,12")) {
          for (String weekday : List.of("?", "*/2", "0/3", "7/2", "SUN-TUE", "5-7", "0", "7-7")) {
            assertAgreesWithSpring(String.join(" ", time, day, month, weekday));
          }
        }
      }
    }
    Stream.of("0 0 0 * * FRIL", "0 0 0 ? * 0#2,MON", "@weekly", "@yearly", "@monthly", "@daily")
        .forEach(CronTest::assertAgreesWithSpring);
  }

  private static void assertAgreesWithSpring(String expression) {
    CronExpression spring = CronExpression.parse(expression);
    Cron ours = Cron.of(expression, ZoneOffset.UTC);
    OffsetDateTime time = OffsetDateTime.parse("2027-12-30T00:00Z");
    for (int i = 0; i < 6; i++) {
      OffsetDateTime next = spring.next(time);
      assertThat(ours.next(time.toInstant()))
          .as("%s after %s", expression, time)
          .contains(next.toInstant());
      time = next.plusHours(5L * i);
    }
  }
}
