package io.arrowraft.coprocessor.plan.function.time;

import io.arrowraft.coprocessor.plan.function.RowFunction;
import io.arrowraft.coprocessor.plan.function.Types;
import io.arrowraft.table.DataType;
import java.time.LocalDate;
import java.util.List;
import java.util.Optional;
import java.util.function.ToIntFunction;

/** EXTRACT(field FROM date). */
public final class DateField extends RowFunction {
  private final ToIntFunction<LocalDate> field;

  public DateField(String name, ToIntFunction<LocalDate> field) {
    super(name);
    this.field = field;
  }

  @Override
  public Optional<DataType> resultOf(List<DataType> arguments) {
    return Types.exactly(arguments, DataType.INTEGER, DataType.Kind.DATE);
  }

  @Override
  public void apply(Arguments arguments, Result result) {
    result.set(field.applyAsInt(LocalDate.ofEpochDay(arguments.number(0))));
  }
}
