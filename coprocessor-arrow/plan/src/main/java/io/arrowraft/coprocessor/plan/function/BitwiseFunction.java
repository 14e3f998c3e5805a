package io.arrowraft.coprocessor.plan.function;

import io.arrowraft.table.DataType;
import java.util.List;
import java.util.Optional;
import java.util.function.LongBinaryOperator;

/** The bitwise operators {@code & | ^} on two integers of the same type. */
public final class BitwiseFunction extends RowFunction {
  private final LongBinaryOperator operator;

  public BitwiseFunction(String name, LongBinaryOperator operator) {
    super(name);
    this.operator = operator;
  }

  @Override
  public Optional<DataType> resultOf(List<DataType> arguments) {
    return arguments.size() == 2
        ? Types.common(arguments).filter(DataType::isInteger)
        : Optional.empty();
  }

  @Override
  public void apply(Arguments arguments, Result result) {
    result.set(operator.applyAsLong(arguments.number(0), arguments.number(1)));
  }
}
