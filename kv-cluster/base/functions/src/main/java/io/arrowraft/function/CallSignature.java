package io.arrowraft.function;

import io.arrowraft.table.DataType;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The types and the constant arguments of a call.
 *
 * @param constants the value of each argument that is a literal other than NULL, in the
 *     representation of {@code ValueCall}
 */
public record CallSignature(
    List<DataType> argumentTypes, List<Optional<Object>> constants, DataType resultType) {
  public CallSignature {
    argumentTypes = List.copyOf(argumentTypes);
    constants = List.copyOf(constants);
  }

  /** Returns the signature of a call without constant arguments. */
  public static CallSignature of(List<DataType> argumentTypes, DataType resultType) {
    return new CallSignature(
        argumentTypes, Collections.nCopies(argumentTypes.size(), Optional.empty()), resultType);
  }

  /** Returns an argument if it is a constant integer, date or timestamp. */
  public Optional<Long> constantNumber(int argument) {
    return constant(argument, Long.class);
  }

  /** Returns an argument if it is a constant STRING. */
  public Optional<String> constantString(int argument) {
    return constant(argument, Text.class).map(Text::toString);
  }

  /** Returns an argument if it is a constant BINARY. */
  public Optional<byte[]> constantBytes(int argument) {
    return constant(argument, byte[].class);
  }

  /** Returns an argument if it is a constant of a class. */
  public <T> Optional<T> constant(int argument, Class<T> type) {
    return constants.get(argument).filter(type::isInstance).map(type::cast);
  }
}
