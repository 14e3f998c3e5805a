package io.arrowraft.function.time;

import static io.arrowraft.function.time.Micros.SECOND;

import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.Prepared;
import io.arrowraft.function.SessionSetting;
import io.arrowraft.function.Text;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A time zone, which converts between instants and local times. All values are microseconds.
 *
 * <p>The argument of a function is the zone's name, such as {@code Europe/Berlin} or {@code
 * +01:00}. A plan for another process {@linkplain #withRules appends the rules}, because that JVM
 * may have another version of them.
 */
public final class Zone implements Prepared, SessionSetting {
  private static final char RULES_SEPARATOR = '\0';

  /** Exceeds a name followed by the largest rules. */
  private static final int ARGUMENT_BYTES_MAX = 2 * ZoneRulesCodec.BYTES_MAX;

  private static final Map<String, String> NAMES_BY_LOWER_CASE =
      ZoneId.getAvailableZoneIds().stream()
          .collect(Collectors.toMap(name -> name.toLowerCase(Locale.ROOT), name -> name));

  private final ZoneRules rules;
  private final StableOffsets stableOffsets;

  private Zone(ZoneRules rules) {
    this.rules = rules;
    this.stableOffsets = new StableOffsets(rules);
  }

  public static Zone from(ZoneId id) {
    return new Zone(id.getRules());
  }

  /** Returns the zone of an argument. Fails if the name is unknown or the rules are malformed. */
  public static Zone of(Text argument) {
    return find(argument)
        .orElseThrow(
            () ->
                EvaluationError.INVALID_ARGUMENT.exception(
                    "The time zone '%s' is unknown.", nameOf(argument.excerpt())));
  }

  static Optional<Zone> find(Text argument) {
    if (argument.length() > ARGUMENT_BYTES_MAX) {
      return Optional.empty();
    }
    String text = argument.toString();
    int separator = text.indexOf(RULES_SEPARATOR);
    return separator < 0
        ? lookUp(text).map(Zone::from)
        : ZoneRulesCodec.decode(text.substring(separator + 1)).map(Zone::new);
  }

  /** Appends this JVM's rules to a name, unless the zone is unknown or has a fixed offset. */
  public static String withRules(String name) {
    return lookUp(name)
        .map(ZoneId::getRules)
        .filter(found -> !found.isFixedOffset())
        .map(found -> name + RULES_SEPARATOR + ZoneRulesCodec.encode(found))
        .orElse(name);
  }

  private static String nameOf(String argument) {
    int separator = argument.indexOf(RULES_SEPARATOR);
    return separator < 0 ? argument : argument.substring(0, separator);
  }

  private static Optional<ZoneId> lookUp(String name) {
    if (name.equalsIgnoreCase("SYSTEM") || name.equalsIgnoreCase("UTC")) {
      return Optional.of(ZoneOffset.UTC);
    }
    // An offset may have one digit for its hours, as in +1:00.
    String id =
        name.indexOf(':') == 2
            ? name.charAt(0) + "0" + name.substring(1)
            : NAMES_BY_LOWER_CASE.getOrDefault(name.toLowerCase(Locale.ROOT), name);
    try {
      return Optional.of(ZoneId.of(id));
    } catch (DateTimeException unknown) {
      return Optional.empty();
    }
  }

  long offsetAt(long instant) {
    int seconds = stableOffsets.secondsAround(instant);
    return seconds == StableOffsets.UNKNOWN
        ? micros(rules.getOffset(Instant.ofEpochSecond(Math.floorDiv(instant, SECOND))))
        : seconds * SECOND;
  }

  long toLocal(long instant) {
    return instant + offsetAt(instant);
  }

  /**
   * Returns the instant of a local time. An ambiguous time resolves to the earlier instant, and a
   * time in a gap moves forward by the length of the gap.
   */
  public long toInstant(long local) {
    int seconds = stableOffsets.secondsAround(local);
    return local
        - (seconds == StableOffsets.UNKNOWN
            ? micros(rules.getOffset(wholeSeconds(local)))
            : seconds * SECOND);
  }

  /** Like {@link #toInstant(long)}, but an ambiguous time keeps an offset if that is valid. */
  long toInstant(long local, long preferredOffset) {
    long preferred = local - preferredOffset;
    return offsetAt(preferred) == preferredOffset ? preferred : toInstant(local);
  }

  /** Like {@link #toInstant(long)}, but a time in a gap becomes the end of the gap. */
  public long toInstantOrGapEnd(long local) {
    if (stableOffsets.secondsAround(local) == StableOffsets.UNKNOWN) {
      ZoneOffsetTransition transition = rules.getTransition(wholeSeconds(local));
      if (transition != null && transition.isGap()) {
        return transition.toEpochSecond() * SECOND;
      }
    }
    return toInstant(local);
  }

  private static LocalDateTime wholeSeconds(long local) {
    return LocalDateTime.ofEpochSecond(Math.floorDiv(local, SECOND), 0, ZoneOffset.UTC);
  }

  static long micros(ZoneOffset offset) {
    return offset.getTotalSeconds() * SECOND;
  }

  @Override
  public long retainedBytes() {
    return rules.isFixedOffset() ? 0 : ZoneRulesCodec.heapBytes(rules) + StableOffsets.HEAP_BYTES;
  }
}
