package io.ashlar.messaging.task;

import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.Month;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The local times that match a cron expression in Spring's dialect. */
record CronFields(BitSet seconds, BitSet minutes, BitSet hours, Predicate<LocalDate> dates) {
  private static final Map<String, String> MACROS =
      Map.of(
          "@YEARLY", "0 0 1 1 *",
          "@ANNUALLY", "0 0 1 1 *",
          "@MONTHLY", "0 0 1 * *",
          "@WEEKLY", "0 0 * * 0",
          "@DAILY", "0 0 * * *",
          "@MIDNIGHT", "0 0 * * *",
          "@HOURLY", "0 * * * *");
  private static final Pattern RANGE =
      Pattern.compile("(?:\\*|(\\d\\d?)(?:-(\\d\\d?))?)(?:/([1-9]\\d?))?");
  private static final int SUNDAY = 7;

  /** The longest time until February 29 falls on the same weekday again. */
  private static final int MAX_GAP_YEARS = 40;

  static CronFields parse(String expression) {
    String upperCase = expression.toUpperCase(Locale.ROOT);
    List<String> fields =
        new ArrayList<>(List.of(MACROS.getOrDefault(upperCase, upperCase).split("\\s+", -1)));
    if (fields.size() == 5) {
      require(
          fields.get(2).equals("*") || fields.get(4).equals("*"),
          "Unix and Spring combine the two day fields differently, so use six fields");
      require(
          !fields.get(4).contains("/"),
          "Unix and Spring count weekday steps differently, so use six fields");
      fields.add(0, "0");
    }
    require(fields.size() == 6, "it must have five or six fields");
    BitSet months = values(replaceNames(fields.get(4), Month.values()), 1, 12);
    Predicate<LocalDate> dates =
        anyOf(fields.get(3), CronFields::dayOfMonth)
            .and(anyOf(replaceNames(fields.get(5), DayOfWeek.values()), CronFields::dayOfWeek))
            .and(date -> months.get(date.getMonthValue()));
    return new CronFields(
        values(fields.get(0), 0, 59),
        values(fields.get(1), 0, 59),
        values(fields.get(2), 0, 23),
        dates);
  }

  private static String replaceNames(String field, Enum<?>[] names) {
    String numeric = field;
    for (int i = 0; i < names.length; i++) {
      numeric = numeric.replace(names[i].name().substring(0, 3), Integer.toString(i + 1));
    }
    return numeric;
  }

  private static Predicate<LocalDate> anyOf(
      String field, Function<String, Predicate<LocalDate>> parser) {
    return Stream.of((field.equals("?") ? "*" : field).split(",", -1))
        .map(parser)
        .reduce(date -> false, Predicate::or);
  }

  private static Predicate<LocalDate> dayOfMonth(String item) {
    if (item.equals("L")) {
      return date -> date.getDayOfMonth() == date.lengthOfMonth();
    }
    BitSet days = values(item, 1, 31);
    return date -> days.get(date.getDayOfMonth());
  }

  private static Predicate<LocalDate> dayOfWeek(String item) {
    if (item.matches("[0-7]L")) {
      return dayOfWeek(item.substring(0, 1))
          .and(date -> date.plusWeeks(1).getMonth() != date.getMonth());
    }
    if (item.matches("[0-7]#[1-4]")) {
      int earlierWeeks = item.charAt(2) - '1';
      return dayOfWeek(item.substring(0, 1))
          .and(date -> (date.getDayOfMonth() - 1) / 7 == earlierWeeks);
    }
    // Spring's week begins on Monday, but a range may also begin on Sunday.
    BitSet days = values(item.replace("*", "1-7").replaceFirst("^7-", "0-"), 0, SUNDAY);
    days.set(SUNDAY, days.get(SUNDAY) || days.get(0));
    return date -> days.get(date.getDayOfWeek().getValue());
  }

  private static BitSet values(String field, int min, int max) {
    BitSet values = new BitSet();
    for (String item : field.split(",", -1)) {
      Matcher range = RANGE.matcher(item);
      require(range.matches(), "\"" + item + "\" is not supported");
      int first = numberOr(range.group(1), min);
      int last = numberOr(range.group(2), item.equals(range.group(1)) ? first : max);
      require(
          min <= first && first <= last && last <= max,
          item + " must ascend within " + min + "-" + max);
      for (int value = first; value <= last; value += numberOr(range.group(3), 1)) {
        values.set(value);
      }
    }
    return values;
  }

  private static int numberOr(@Nullable String digits, int otherwise) {
    return digits == null ? otherwise : Integer.parseInt(digits);
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }

  /** Returns the first matching time after a whole second. */
  Optional<LocalDateTime> next(LocalDateTime after) {
    LocalDateTime time = after.plusSeconds(1);
    while (time.getYear() <= after.getYear() + MAX_GAP_YEARS) {
      if (!dates.test(time.toLocalDate())) {
        time = time.truncatedTo(ChronoUnit.DAYS).plusDays(1);
      } else if (!hours.get(time.getHour())) {
        time = time.truncatedTo(ChronoUnit.HOURS).plusHours(1);
      } else if (!minutes.get(time.getMinute())) {
        time = time.truncatedTo(ChronoUnit.MINUTES).plusMinutes(1);
      } else if (!seconds.get(time.getSecond())) {
        time = time.plusSeconds(1);
      } else {
        return Optional.of(time);
      }
    }
    return Optional.empty();
  }
}
