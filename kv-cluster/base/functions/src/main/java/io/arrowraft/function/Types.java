package io.arrowraft.function;

import io.arrowraft.table.DataType;
import io.arrowraft.table.DataType.Kind;
import java.util.List;
import java.util.Optional;

/** Argument type checks shared by several functions. */
public final class Types {
  private Types() {}

  /** Returns whether a value is in the range of an integer type. It is true for any other type. */
  public static boolean fits(long value, DataType type) {
    return switch (type.kind()) {
      case TINYINT -> value == (byte) value;
      case SMALLINT -> value == (short) value;
      case INTEGER -> value == (int) value;
      default -> true;
    };
  }

  /**
   * Returns the type shared by all arguments, or empty if the types differ or are not comparable.
   */
  public static Optional<DataType> common(List<DataType> arguments) {
    return arguments.isEmpty()
            || arguments.get(0).kind() == Kind.JSON
            || arguments.stream().anyMatch(type -> !type.equals(arguments.get(0)))
        ? Optional.empty()
        : Optional.of(arguments.get(0));
  }

  /** Returns {@code result} if the arguments have exactly these kinds, and empty otherwise. */
  public static Optional<DataType> exactly(
      List<DataType> arguments, DataType result, Kind... kinds) {
    return arguments.stream().map(DataType::kind).toList().equals(List.of(kinds))
        ? Optional.of(result)
        : Optional.empty();
  }
}
