package io.arrowraft.cli.backup;

import io.arrowraft.backup.PointInTime;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.keys.Timestamps;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.TemporalAccessor;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options of a point-in-time restore. */
final class PointInTimeOptions {
  /**
   * A parsed {@code --at}.
   *
   * @param zone describes the time zone if the argument had none
   */
  record Time(Timestamp timestamp, String zone) {}

  @Option(
      names = "--at",
      paramLabel = "TIME",
      converter = AtConverter.class,
      description =
          "Restore the state at this time from the log backup: '2026-12-24 10:31:00' in the local"
              + " time zone, the same with Z or an offset, or a cluster timestamp.")
  private Time at;

  @Option(
      names = "--allow-incomplete",
      description = "With --at, restore even if the log has a gap for the selected data.")
  private boolean allowIncomplete;

  @Option(
      names = "--temp-dir",
      paramLabel = "DIR",
      description = "With --at, where to sort the log (default: the system's temporary directory).")
  private Path temporary;

  boolean isSet() {
    return at != null;
  }

  /** Returns the target, and reports how its time was interpreted. */
  PointInTime target(BackupOutput output) {
    output.note("Point in time: " + Timestamps.describe(at.timestamp().value()) + at.zone());
    PointInTime defaults = PointInTime.of(at.timestamp());
    return new PointInTime(
        defaults.at(),
        allowIncomplete,
        temporary == null ? defaults.temporary() : temporary,
        defaults.bufferBytes());
  }

  static Time parse(String argument, ZoneId local) {
    if (argument.matches("\\d{15,18}")) {
      return new Time(new Timestamp(Long.parseLong(argument)), "");
    }
    TemporalAccessor parsed;
    try {
      parsed =
          DateTimeFormatter.ISO_DATE_TIME.parseBest(
              argument.replaceFirst(" ", "T"), ZonedDateTime::from, LocalDateTime::from);
    } catch (DateTimeException invalid) {
      throw new TypeConversionException(
          "expected a time such as '2026-12-24 10:31:00' or a cluster timestamp, but got \"%s\""
              .formatted(argument));
    }
    if (parsed instanceof LocalDateTime time) {
      if (local.getRules().getValidOffsets(time).size() != 1) {
        throw new TypeConversionException(
            "%s is ambiguous or does not exist in the time zone %s. Add an offset, such as +01:00."
                .formatted(argument, local));
      }
      return new Time(lastOf(time.atZone(local)), ", which is " + argument + " in " + local);
    }
    return new Time(lastOf((ZonedDateTime) parsed), "");
  }

  private static Timestamp lastOf(ZonedDateTime time) {
    return new Timestamp(Timestamps.lastOf(Math.max(0, time.toInstant().toEpochMilli())));
  }

  static final class AtConverter implements ITypeConverter<Time> {
    @Override
    public Time convert(String argument) {
      return parse(argument, ZoneId.systemDefault());
    }
  }
}
