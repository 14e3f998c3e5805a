package io.arrowraft.function.time;

import io.arrowraft.function.CallContext;
import io.arrowraft.function.Prepared;
import io.arrowraft.function.Text;
import org.jspecify.annotations.Nullable;

/** A parsed date pattern: a sequence of steps, each of which is a field or a literal byte. */
public abstract sealed class DatePattern implements Prepared
    permits MySqlDatePattern, SparkDatePattern {
  /** The heap bytes of a step, if references are not compressed. */
  static final long STEP_BYTES = Long.BYTES + 1;

  private final @Nullable PatternField[] fields;
  private final byte[] literals;
  private int steps;
  private long textBytesMax;
  private DateUnit resolution = DateUnit.DAY;
  private boolean hasDate;

  DatePattern(int stepsMax) {
    fields = new PatternField[stepsMax];
    literals = new byte[stepsMax];
  }

  final void addField(PatternField field) {
    fields[steps++] = field;
    textBytesMax += PatternField.BYTES_MAX;
    hasDate |= field.resolution() == DateUnit.DAY;
    if (field.resolution().isShorterThan(resolution)) {
      resolution = field.resolution();
    }
  }

  final void addLiteral(byte literal) {
    literals[steps++] = literal;
    textBytesMax++;
  }

  /** Returns the longest unit, up to a day, during which the formatted text does not change. */
  public final DateUnit resolution() {
    return resolution;
  }

  public final boolean hasDate() {
    return hasDate;
  }

  public final boolean hasTime() {
    return resolution != DateUnit.DAY;
  }

  final boolean isEmpty() {
    return steps == 0;
  }

  /** Returns a writer with capacity for the text and a sign, and charges its memory and work. */
  final DateWriter newWriter(CallContext context) {
    context.reserve(textBytesMax + 1);
    context.charge(textBytesMax);
    return new DateWriter((int) textBytesMax + 1);
  }

  final Text format(DateWriter out, int date, long time) {
    for (int step = 0; step < steps; step++) {
      PatternField field = fields[step];
      if (field == null) {
        out.put(literals[step]);
      } else {
        field.write(out, date, time);
      }
    }
    return out.toText();
  }

  /** Returns null if MySQL's zero date lacks one of the fields. */
  final @Nullable Text formatZeroDate(DateWriter out, long time) {
    for (int step = 0; step < steps; step++) {
      PatternField field = fields[step];
      if (field == null) {
        out.put(literals[step]);
      } else if (!field.writeZeroDate(out, time)) {
        return null;
      }
    }
    return out.toText();
  }

  @Override
  public final long retainedBytes() {
    return STEP_BYTES * literals.length;
  }
}
