package io.arrowraft.coprocessor.plan.function.time;

import io.arrowraft.coprocessor.plan.function.RowFunction;
import io.arrowraft.coprocessor.plan.function.Types;
import io.arrowraft.keys.Bytes;
import io.arrowraft.table.DataType;
import io.arrowraft.table.DataType.Kind;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.List;
import java.util.Optional;

/**
 * AT_ZONE(value, rules): converts a TIMESTAMP to local time, or converts a local time or the start
 * of a date to a TIMESTAMP. The rules are a constant encoded by {@link ZoneRulesCodec}. An
 * ambiguous local time resolves to the earlier instant. A local time in a gap is shifted forward by
 * the length of the gap.
 */
public final class ZoneConversion extends RowFunction {
  private final ZoneRules rules;

  /** The only offset of a zone without transitions; null for other zones. */
  private final ZoneOffset fixedOffset;

  public ZoneConversion() {
    this(ZoneOffset.UTC.getRules());
  }

  private ZoneConversion(ZoneRules rules) {
    super("AT_ZONE");
    this.rules = rules;
    this.fixedOffset = rules.isFixedOffset() ? rules.getOffset(Instant.EPOCH) : null;
  }

  @Override
  public Optional<DataType> resultOf(List<DataType> arguments) {
    return Types.exactly(arguments, DataType.TIMESTAMP_NTZ, Kind.TIMESTAMP, Kind.BINARY)
        .or(() -> Types.exactly(arguments, DataType.TIMESTAMP, Kind.TIMESTAMP_NTZ, Kind.BINARY))
        .or(() -> Types.exactly(arguments, DataType.TIMESTAMP, Kind.DATE, Kind.BINARY));
  }

  @Override
  public Optional<RowFunction> prepare(List<Optional<Object>> constants) {
    return constants
        .get(1)
        .flatMap(bytes -> ZoneRulesCodec.decode((Bytes) bytes))
        .map(ZoneConversion::new);
  }

  @Override
  public void apply(Arguments arguments, Result result) {
    Kind kind = arguments.type(0).kind();
    long micros = arguments.number(0) * (kind == Kind.DATE ? LocalTimes.DAY_MICROS : 1);
    if (fixedOffset != null) {
      result.set(
          kind == Kind.TIMESTAMP ? micros + microsOf(fixedOffset) : micros - microsOf(fixedOffset));
      return;
    }
    long seconds = Math.floorDiv(micros, LocalTimes.SECOND_MICROS);
    if (kind == Kind.TIMESTAMP) {
      result.set(micros + microsOf(rules.getOffset(Instant.ofEpochSecond(seconds))));
      return;
    }
    LocalDateTime local = LocalDateTime.ofEpochSecond(seconds, 0, ZoneOffset.UTC);
    ZoneOffsetTransition transition = kind == Kind.DATE ? rules.getTransition(local) : null;
    result.set(
        transition != null && transition.isGap()
            ? transition.toEpochSecond() * LocalTimes.SECOND_MICROS
            : micros - microsOf(rules.getOffset(local)));
  }

  private static long microsOf(ZoneOffset offset) {
    return offset.getTotalSeconds() * LocalTimes.SECOND_MICROS;
  }

  @Override
  public long preparedBytes() {
    return ZoneRulesCodec.heapBytes(rules);
  }
}
