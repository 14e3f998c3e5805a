package io.arrowraft.function;

import io.arrowraft.table.DataType;
import io.arrowraft.table.DataType.Kind;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/** A simple function with a single signature, implemented by a lambda. */
public final class LambdaFunction extends RowFunction {
  private final DataType type;
  private final BiConsumer<Arguments, Result> rule;
  private final Kind[] argumentKinds;

  public LambdaFunction(DataType type, BiConsumer<Arguments, Result> rule, Kind... argumentKinds) {

    this.type = type;
    this.rule = rule;
    this.argumentKinds = argumentKinds.clone();
  }

  @Override
  public Optional<DataType> resultOf(List<DataType> arguments) {
    return Types.exactly(arguments, type, argumentKinds);
  }

  @Override
  public void apply(Arguments arguments, Result result) {
    rule.accept(arguments, result);
  }
}
