package io.arrowraft.function.time;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneOffsetTransitionRule;
import java.time.zone.ZoneOffsetTransitionRule.TimeDefinition;
import java.time.zone.ZoneRules;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * Encodes and decodes the rules of a time zone. A plan carries the rules instead of the zone name
 * because rules change, and the store's JVM may have a different version of them than the client's.
 *
 * <p>The encoding consists of the initial offset, the number of transitions, the epoch second and
 * new offset of each transition, and the yearly rules that apply after the last transition. It is
 * written in Base64.
 */
final class ZoneRulesCodec {
  private static final int TRANSITION_BYTES = Long.BYTES + Integer.BYTES;
  private static final int RULE_BYTES = 5 + 4 * Integer.BYTES;
  private static final List<TimeDefinition> CLOCKS =
      List.of(TimeDefinition.UTC, TimeDefinition.WALL, TimeDefinition.STANDARD);

  /** Maximum encoded size. The rules of real zones are smaller than 4 KiB. */
  static final int BYTES_MAX = 16 << 10;

  // ZoneRules caches the transitions of every year from the last fixed transition until 2100, so
  // yearly rules must not begin arbitrarily early.
  private static final int FIRST_RULE_YEAR = 1900;
  private static final long CACHED_YEARS = 2100 - FIRST_RULE_YEAR;
  private static final long TRANSITION_HEAP_BYTES = 256;

  private ZoneRulesCodec() {}

  static String encode(ZoneRules rules) {
    List<ZoneOffsetTransition> transitions = rules.getTransitions();
    ByteBuffer out =
        ByteBuffer.allocate(
            2 * Integer.BYTES
                + transitions.size() * TRANSITION_BYTES
                + rules.getTransitionRules().size() * RULE_BYTES);
    out.putInt(rules.getOffset(Instant.MIN).getTotalSeconds()).putInt(transitions.size());
    for (ZoneOffsetTransition transition : transitions) {
      out.putLong(transition.toEpochSecond()).putInt(transition.getOffsetAfter().getTotalSeconds());
    }
    for (ZoneOffsetTransitionRule rule : rules.getTransitionRules()) {
      out.put((byte) (rule.getDayOfWeek() == null ? 0 : rule.getDayOfWeek().getValue()))
          .put((byte) rule.getMonth().getValue())
          .put((byte) rule.getDayOfMonthIndicator())
          .putInt(rule.getLocalTime().toSecondOfDay())
          .put((byte) (rule.isMidnightEndOfDay() ? 1 : 0))
          .put((byte) CLOCKS.indexOf(rule.getTimeDefinition()))
          .putInt(rule.getStandardOffset().getTotalSeconds())
          .putInt(rule.getOffsetBefore().getTotalSeconds())
          .putInt(rule.getOffsetAfter().getTotalSeconds());
    }
    return Base64.getEncoder().encodeToString(out.array());
  }

  /** Returns an upper bound on the heap size of decoded rules, including their cache. */
  static long heapBytes(ZoneRules rules) {
    return TRANSITION_HEAP_BYTES
        * (rules.getTransitions().size() + CACHED_YEARS * rules.getTransitionRules().size());
  }

  /** Decodes zone rules, or returns empty if the text is malformed. */
  static Optional<ZoneRules> decode(String text) {
    try {
      byte[] bytes = Base64.getDecoder().decode(text);
      return bytes.length > BYTES_MAX
          ? Optional.empty()
          : Optional.of(rules(ByteBuffer.wrap(bytes)));
    } catch (BufferUnderflowException
        | DateTimeException
        | IllegalArgumentException
        | IndexOutOfBoundsException malformed) {
      return Optional.empty();
    }
  }

  private static ZoneRules rules(ByteBuffer in) {
    ZoneOffset first = offset(in);
    ZoneOffset before = first;
    List<ZoneOffsetTransition> transitions = new ArrayList<>();
    for (int count = in.getInt(); count > 0; count--) {
      LocalDateTime local = LocalDateTime.ofEpochSecond(in.getLong(), 0, before);
      ZoneOffset after = offset(in);
      transitions.add(ZoneOffsetTransition.of(local, before, after));
      before = after;
    }
    List<ZoneOffsetTransitionRule> yearly = new ArrayList<>();
    while (in.hasRemaining()) {
      int weekday = in.get();
      yearly.add(
          ZoneOffsetTransitionRule.of(
              Month.of(in.get()),
              in.get(),
              weekday == 0 ? null : DayOfWeek.of(weekday),
              LocalTime.ofSecondOfDay(in.getInt()),
              in.get() != 0,
              CLOCKS.get(in.get()),
              offset(in),
              offset(in),
              offset(in)));
    }
    if (yearly.stream()
        .anyMatch(rule -> rule.getDayOfMonthIndicator() > rule.getMonth().minLength())) {
      throw new DateTimeException("a yearly rule names a day that its month may not have");
    }
    if (!yearly.isEmpty()
        && !transitions.isEmpty()
        && transitions.get(transitions.size() - 1).getDateTimeBefore().getYear()
            < FIRST_RULE_YEAR) {
      throw new DateTimeException("yearly rules begin before " + FIRST_RULE_YEAR);
    }
    return ZoneRules.of(first, first, List.of(), transitions, yearly);
  }

  private static ZoneOffset offset(ByteBuffer in) {
    return ZoneOffset.ofTotalSeconds(in.getInt());
  }
}
