package io.arrowraft.function.time;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.function.Text;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.WeekFields;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneOffsetTransitionRule;
import java.time.zone.ZoneRules;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Compares the calendar and the time zones with {@code java.time}. The planner's tests compare
 * whole functions with Spark.
 */
class TimeFunctionsTest {
  private static long micros(Instant instant) {
    return instant.getEpochSecond() * Micros.SECOND;
  }

  private static long micros(LocalDateTime local) {
    return micros(local.toInstant(ZoneOffset.UTC));
  }

  @Test
  void calendarEqualsJavasForAllMagnitudesOfDates() {
    Random random = new Random(1);
    for (int i = 0; i < 20_000; i++) {
      int date = random.nextInt() >> random.nextInt(20);
      int months = random.nextInt() >> random.nextInt(32);
      LocalDate expected = LocalDate.ofEpochDay(date);
      assertThat(LocalDate.of(DateFields.year(date), DateFields.month(date), DateFields.day(date)))
          .isEqualTo(expected);
      assertThat(EpochDays.plusMonths(date, months))
          .isEqualTo(expected.plusMonths(months).toEpochDay());
    }
  }

  @Test
  void weeksEqualJavasInEveryMode() {
    for (int mode = 0; mode < 8; mode++) {
      boolean monday = (mode & 1) != 0;
      WeekFields weeks =
          WeekFields.of(monday ? DayOfWeek.MONDAY : DayOfWeek.SUNDAY, monday == (mode < 4) ? 4 : 7);
      for (int date = -5_200; date < 5_200; date++) {
        LocalDate day = LocalDate.ofEpochDay(date);
        int week = day.get(weeks.weekOfWeekBasedYear());
        assertThat(MySqlDates.week(date, mode))
            .isEqualTo((mode & 2) == 0 ? day.get(weeks.weekOfYear()) : week);
        assertThat(MySqlDates.yearWeek(date, mode))
            .isEqualTo(day.get(weeks.weekBasedYear()) * 100 + week);
      }
    }
  }

  @Test
  void encodedAndCachedRulesOfEveryZoneEqualJavasAroundTransitions() {
    Random random = new Random(2);
    for (String name : ZoneId.getAvailableZoneIds().stream().sorted().toList()) {
      ZoneId id = ZoneId.of(name);
      Zone zone = Zone.of(Text.of(Zone.withRules(name)));
      for (int i = 0; i < 100; i++) {
        Instant start = Instant.ofEpochSecond(random.nextLong(-3_000_000_000L, 6_000_000_000L));
        ZoneOffsetTransition next = id.getRules().nextTransition(start);
        Instant instant =
            (next == null ? start : next.getInstant())
                .plusSeconds(random.nextInt() >> random.nextInt(12, 22));
        LocalDateTime local = LocalDateTime.ofInstant(instant, id);
        assertThat(zone.toLocal(micros(instant)))
            .as("%s %s", name, instant)
            .isEqualTo(micros(local));
        LocalDateTime maybeSkipped = local.plusMinutes(30);
        assertThat(zone.toInstant(micros(maybeSkipped)))
            .as("%s %s", name, maybeSkipped)
            .isEqualTo(micros(maybeSkipped.atZone(id).toInstant()));
      }
    }
  }

  @Test
  void appendedRulesTakePrecedenceOverTheName() {
    Zone zone = Zone.of(Text.of(Zone.withRules("Asia/Tokyo").replace("Asia/Tokyo", "UTC")));
    assertThat(zone.offsetAt(0)).isEqualTo(9 * Micros.HOUR);
  }

  @Test
  void rejectsTruncatedRulesAndYearlyRulesThatStartTooEarlyOrOnAMissingDay() {
    assertThat(ZoneRulesCodec.decode(yearlyRules(2000, 1))).isPresent();
    assertThat(ZoneRulesCodec.decode(yearlyRules(2000, 1).substring(0, 40))).isEmpty();
    assertThat(ZoneRulesCodec.decode(yearlyRules(-200_000, 1))).isEmpty();
    assertThat(ZoneRulesCodec.decode(yearlyRules(2000, 31))).isEmpty();
  }

  private static String yearlyRules(int firstYear, int dayOfApril) {
    ZoneOffset utc = ZoneOffset.UTC;
    ZoneOffset summer = ZoneOffset.ofHours(1);
    return ZoneRulesCodec.encode(
        ZoneRules.of(
            utc,
            utc,
            List.of(),
            List.of(ZoneOffsetTransition.of(LocalDateTime.of(firstYear, 1, 1, 0, 0), utc, summer)),
            List.of(
                ZoneOffsetTransitionRule.of(
                    Month.APRIL,
                    dayOfApril,
                    null,
                    LocalTime.NOON,
                    false,
                    ZoneOffsetTransitionRule.TimeDefinition.UTC,
                    utc,
                    utc,
                    summer))));
  }
}
