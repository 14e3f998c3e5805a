package io.arrowraft.coprocessor.plan;

import io.arrowraft.function.CallSignature;
import io.arrowraft.function.RowFunction;
import io.arrowraft.function.Text;
import io.arrowraft.function.registry.FunctionLibrary;
import io.arrowraft.function.registry.LibraryFunction;
import io.arrowraft.keys.Bytes;
import io.arrowraft.table.DataType;
import java.util.List;
import java.util.Optional;

/** Refers to a function of the {@link FunctionLibrary}, such as {@code mysql.to_days}. */
public record LibraryCallee(String name) implements Callee {
  @Override
  public String symbol() {
    return FunctionLibrary.sqlName(name);
  }

  @Override
  public boolean accepts(List<Expression> arguments, DataType result) {
    CallSignature signature = signature(arguments, result);
    return !arguments.isEmpty()
        && FunctionLibrary.resolve(name, signature)
            .filter(LibraryFunction::deterministic)
            .flatMap(function -> function.prepare(signature))
            .isPresent();
  }

  /** Returns the overload for the types of a call, or empty if there is none. */
  public Optional<LibraryFunction> resolve(List<Expression> arguments, DataType result) {
    return FunctionLibrary.resolve(name, CallSignature.of(typesOf(arguments), result));
  }

  /** Prepares a valid call for one execution. */
  public RowFunction prepare(List<Expression> arguments, DataType result) {
    return resolve(arguments, result)
        .flatMap(function -> function.prepare(signature(arguments, result)))
        .orElseThrow();
  }

  /** Returns whether a valid call can raise an error, rather than only warnings. */
  public boolean canRaiseError(List<Expression> arguments, DataType result) {
    return resolve(arguments, result).orElseThrow().canFail(signature(arguments, result));
  }

  private static CallSignature signature(List<Expression> arguments, DataType result) {
    return new CallSignature(
        typesOf(arguments), arguments.stream().map(LibraryCallee::constant).toList(), result);
  }

  private static List<DataType> typesOf(List<Expression> arguments) {
    return arguments.stream().map(Expression::type).toList();
  }

  private static Optional<Object> constant(Expression argument) {
    return argument instanceof Expression.Literal literal
        ? literal.value().map(LibraryCallee::libraryValue)
        : Optional.empty();
  }

  private static Object libraryValue(Object literal) {
    if (literal instanceof String text) {
      return Text.of(text);
    } else if (literal instanceof Float number) {
      return number.doubleValue();
    }
    return literal instanceof Bytes bytes ? bytes.toByteArray() : literal;
  }

  @Override
  public String toString() {
    return name;
  }
}
