package io.arrowraft.coprocessor.plan.function;

import io.arrowraft.table.DataType;
import io.arrowraft.table.DataType.Kind;
import java.util.List;
import java.util.Optional;

/** What several functions ask of the types of their arguments. */
public final class Types {
  private Types() {}

  /** The type that all of them have; empty if they differ, or cannot be compared. */
  public static Optional<DataType> common(List<DataType> arguments) {
    return arguments.isEmpty()
            || arguments.get(0).kind() == Kind.JSON
            || arguments.stream().anyMatch(type -> !type.equals(arguments.get(0)))
        ? Optional.empty()
        : Optional.of(arguments.get(0));
  }

  /** {@code result} if the arguments are of exactly these kinds. */
  public static Optional<DataType> exactly(
      List<DataType> arguments, DataType result, Kind... kinds) {
    return arguments.stream().map(DataType::kind).toList().equals(List.of(kinds))
        ? Optional.of(result)
        : Optional.empty();
  }
}
