package io.arrowraft.spark.planner.pushdown;

import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.LibraryCallee;
import io.arrowraft.function.registry.FunctionLibrary;
import io.arrowraft.table.DataType;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Creates calls of library functions in plans. The methods throw {@link NotPushableException} if
 * the function does not accept the arguments.
 */
public final class LibraryCalls {
  private LibraryCalls() {}

  /** Calls a function whose arguments determine its result type. */
  public static Expression.Call of(String function, Expression... arguments) {
    return of(function, List.of(arguments));
  }

  /** Calls a function whose arguments determine its result type. */
  public static Expression.Call of(String function, List<Expression> arguments) {
    return FunctionLibrary.resultOf(function, typesOf(arguments))
        .map(type -> of(function, type, arguments))
        .orElseThrow(() -> unsupportedTypes(FunctionLibrary.sqlName(function), arguments));
  }

  public static Expression.Call of(String function, DataType type, List<Expression> arguments) {
    LibraryCallee callee = new LibraryCallee(function);
    if (callee.resolve(arguments, type).isEmpty()) {
      throw unsupportedTypes(callee.symbol(), arguments);
    }
    NotPushableException.unless(
        callee.accepts(arguments, type),
        "stores support " + callee.symbol() + " only with certain constant arguments");
    return new Expression.Call(callee, arguments, type);
  }

  /** Calls {@code spark.x}, or else {@code x}, for the connector expression {@code X}. */
  static Expression.Call ofConnectorName(String name, List<Expression> arguments) {
    String common = name.toLowerCase(Locale.ROOT);
    return Stream.of("spark." + common, common)
        .filter(FunctionLibrary::contains)
        .findFirst()
        .map(function -> of(function, arguments))
        .orElseThrow(() -> new NotPushableException("stores do not support " + name));
  }

  static NotPushableException unsupportedTypes(String name, List<Expression> arguments) {
    return new NotPushableException(
        "stores do not support %s for argument types %s"
            .formatted(name, typesOf(arguments).stream().map(DataType::sql).toList()));
  }

  private static List<DataType> typesOf(List<Expression> arguments) {
    return arguments.stream().map(Expression::type).toList();
  }
}
