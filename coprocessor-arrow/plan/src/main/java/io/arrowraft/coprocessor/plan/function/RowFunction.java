package io.arrowraft.coprocessor.plan.function;

import io.arrowraft.table.DataType;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;

/**
 * A scalar function that is evaluated one row at a time. Defines the function's name, signature and
 * implementation.
 */
public abstract class RowFunction {
  private final String name;

  /** Creates a function with the name that Spark's connector expressions use and EXPLAIN shows. */
  protected RowFunction(String name) {
    this.name = name;
  }

  public final String name() {
    return name;
  }

  /** Returns the result type, or empty if the function does not accept these argument types. */
  public abstract Optional<DataType> resultOf(List<DataType> arguments);

  /**
   * Specializes the function for one call in one execution, precomputing state from constant
   * arguments. Returns empty if an argument that must be constant is not constant or is invalid.
   *
   * @param constants the value of each argument that is a non-NULL literal
   */
  public Optional<RowFunction> prepare(List<Optional<Object>> constants) {
    return Optional.of(this);
  }

  /**
   * Returns an upper bound on the heap bytes of the state that {@link #prepare} derived from the
   * constants.
   */
  public long preparedBytes() {
    return 0;
  }

  /**
   * Returns whether the function handles NULL arguments itself. If not, a row with a NULL argument
   * yields NULL and {@link #apply} is not called.
   */
  public boolean acceptsNull() {
    return false;
  }

  /**
   * Evaluates the function for one row. If no result is set, the result is zero or empty.
   * Implementations must not allocate memory whose size depends on the row, and must report
   * superlinear work through {@link Arguments#charge}.
   */
  public abstract void apply(Arguments arguments, Result result);

  /**
   * The argument values of one row, accessed by position. Each must be read with the accessor for
   * its type.
   */
  public interface Arguments {
    int count();

    DataType type(int argument);

    boolean isNull(int argument);

    /**
     * Returns a BOOLEAN (as 0 or 1), an integer, a DATE (in days) or a timestamp (in microseconds).
     */
    long number(int argument);

    /** Returns a FLOAT or DOUBLE. */
    double floating(int argument);

    /** Returns the unscaled value of a DECIMAL. */
    BigInteger unscaled(int argument);

    /**
     * Returns a STRING or BINARY value. Counts its length as work done, which drives the periodic
     * cancellation check.
     */
    Utf8Value text(int argument);

    /** Compares two non-NULL arguments of the same type in SQL order. */
    int compare(int left, int right);

    /**
     * Reports work done, in steps of roughly one byte processed. Throws an unchecked exception if
     * the execution was cancelled.
     */
    void charge(long steps);
  }

  /** The bytes of a UTF-8 string. */
  public interface Utf8Value {
    int length();

    byte at(int index);

    /**
     * Returns a scratch array that starts with the {@link #length} bytes of the value. The next
     * call of this method, on any value, overwrites it.
     */
    byte[] array();

    /** Returns the code point that starts at a byte index, or U+FFFD for a malformed sequence. */
    default int codePointAt(int index) {
      return Utf8.decode(this, index) >>> Utf8.LENGTH_BITS;
    }

    /**
     * Returns the byte index after the code point, or the malformed sequence, that starts at an
     * index.
     */
    default int afterCodePoint(int index) {
      return index + (Utf8.decode(this, index) & Utf8.LENGTH_MASK);
    }

    /**
     * Returns the byte index reached by skipping {@code characters} characters from byte index
     * {@code from}.
     */
    default int skip(int from, long characters) {
      int next = from;
      for (long i = 0; i < characters && next < length(); i++) {
        next += Utf8.bytesOfCharacter(at(next));
      }
      return Math.min(next, length());
    }

    /** Returns the number of characters. */
    default int characters() {
      int characters = 0;
      for (int at = 0; at < length(); at += Utf8.bytesOfCharacter(at(at))) {
        characters++;
      }
      return characters;
    }
  }

  /** Receives the result for one row. */
  public interface Result {
    void setNull();

    /**
     * Sets a value in the representation of {@link Arguments#number}. An integer outside the range
     * of the result type is an overflow.
     */
    void set(long value);

    void set(double value);

    void set(BigInteger unscaled);

    /** Sets a string of bounded length, such as a formatted number or a digest. */
    void set(String text);

    /** Sets a string or binary result to the first {@code length} bytes of an array. */
    void set(byte[] bytes, int length);

    /** Appends the low eight bits of a value to the binary result. */
    void appendByte(int value);

    /** Sets the result to an argument of the same type. */
    void copy(int argument);

    /** Appends a byte range of an argument to the string result. */
    void append(int argument, int from, int length);

    /** Appends one code point to the string result. */
    void appendCodePoint(int codePoint);

    /**
     * Reports that the value is out of range for the result type. This is an error regardless of
     * ANSI mode, and is allowed only if {@code ScalarFunction.canFail} is true for the function.
     */
    void overflow();
  }
}
