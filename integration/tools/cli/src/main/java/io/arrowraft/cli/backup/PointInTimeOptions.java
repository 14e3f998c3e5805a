package io.arrowraft.cli.backup;

import io.arrowraft.backup.log.PointInTime;
import io.arrowraft.backup.storage.BackupStorage;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.keys.Timestamps;
import java.io.IOException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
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
  /** A parsed {@code --at}. */
  sealed interface Time {}

  record ClusterTimestamp(Timestamp timestamp) implements Time {}

  /**
   * A time on the clock.
   *
   * @param zone describes the time zone if the argument had none
   */
  record ClockTime(Instant time, String zone) implements Time {}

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
  PointInTime target(BackupStorage storage, BackupOutput output) throws IOException {
    Timestamp timestamp =
        at instanceof ClockTime clock
            ? PointInTime.timestampAt(storage, clock.time())
            : ((ClusterTimestamp) at).timestamp();
    String zone = at instanceof ClockTime clock ? clock.zone() : "";
    output.note("Point in time: " + Timestamps.describe(timestamp.value()) + zone);
    PointInTime defaults = PointInTime.of(timestamp);
    return new PointInTime(
        defaults.at(),
        allowIncomplete,
        temporary == null ? defaults.temporary() : temporary,
        defaults.bufferBytes());
  }

  static Time parse(String argument, ZoneId local) {
    if (argument.matches("\\d{15,18}")) {
      return new ClusterTimestamp(new Timestamp(Long.parseLong(argument)));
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
      return new ClockTime(
          time.atZone(local).toInstant(), ", which is " + argument + " in " + local);
    }
    return new ClockTime(((ZonedDateTime) parsed).toInstant(), "");
  }

  static final class AtConverter implements ITypeConverter<Time> {
    @Override
    public Time convert(String argument) {
      return parse(argument, ZoneId.systemDefault());
    }
  }
}
