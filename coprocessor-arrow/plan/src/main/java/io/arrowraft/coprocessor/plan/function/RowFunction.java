package io.arrowraft.coprocessor.plan.function;

import io.arrowraft.table.DataType;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;

/** Function over the values of one row, as its name, its types and its rule. */
public abstract class RowFunction {
  private final String name;

  /**
   * @param name as Spark's connector expressions have it, and as EXPLAIN shows it
   */
  protected RowFunction(String name) {
    this.name = name;
  }

  public final String name() {
    return name;
  }

  /** The type that it yields; empty if it does not take arguments of these types. */
  public abstract Optional<DataType> resultOf(List<DataType> arguments);

  /**
   * The function for one call in one execution, with what it can work out beforehand; empty if it
   * needs a constant that is none, or is unfit.
   *
   * @param constants the value of each argument that is a literal other than NULL
   */
  public Optional<RowFunction> prepare(List<Optional<Object>> constants) {
    return Optional.of(this);
  }

  /** Heap bytes of the state that {@link #prepare} derived from the constants, rounded up. */
  public long preparedBytes() {
    return 0;
  }

  /** Whether it can overflow. It is then asked for only where Spark raises the same error. */
  public boolean canFail(DataType result) {
    return false;
  }

  /**
   * Whether it looks at arguments that are NULL. Any other function is NULL where one of them is,
   * and is not asked.
   */
  public boolean takesNull() {
    return false;
  }

  /**
   * Computes one row. A result that is not set is zero, or empty. An implementation allocates
   * nothing whose size depends on the row, and reports work that is not linear in its arguments
   * with {@link Arguments#charge}.
   */
  public abstract void apply(Arguments arguments, Result result);

  /** Values of one row's arguments, by their positions; each is read by the method of its type. */
  public interface Arguments {
    int count();

    DataType type(int argument);

    boolean isNull(int argument);

    /** BOOLEAN (0 and 1), integers, DATE (days) and timestamps (microseconds). */
    long number(int argument);

    /** FLOAT and DOUBLE. */
    double floating(int argument);

    /** DECIMAL, without its scale. */
    BigInteger unscaled(int argument);

    /** STRING and BINARY. The call is charged with one step for each byte of the value. */
    Text text(int argument);

    /** Orders two arguments of one type, neither of them NULL, as SQL does. */
    int compare(int left, int right);

    /** Reports steps of work, and throws an unchecked exception if the execution was cancelled. */
    void charge(long steps);
  }

  /** Bytes of a text in UTF-8. */
  public interface Text {
    int length();

    byte at(int index);

    /**
     * A scratch array that starts with the {@link #length} bytes of the value. The next call of
     * this method, on any value, overwrites it.
     */
    byte[] array();

    /** The code point that starts at a byte index; U+FFFD for a malformed sequence. */
    default int codePointAt(int index) {
      return Utf8.decode(this, index) >>> Utf8.LENGTH_BITS;
    }

    /** The byte index after the code point, or the malformed sequence, that starts at an index. */
    default int afterCodePoint(int index) {
      return index + (Utf8.decode(this, index) & Utf8.LENGTH_MASK);
    }

    /** Where the text goes on after so many characters from byte {@code from} on. */
    default int skip(int from, long characters) {
      int next = from;
      for (long i = 0; i < characters && next < length(); i++) {
        next += Utf8.bytesOfCharacter(at(next));
      }
      return Math.min(next, length());
    }

    /** How many characters it has. */
    default int characters() {
      int characters = 0;
      for (int at = 0; at < length(); at += Utf8.bytesOfCharacter(at(at))) {
        characters++;
      }
      return characters;
    }
  }

  /** Value that one row gets. */
  public interface Result {
    void setNull();

    /** As {@link Arguments#number}. An integer out of its type's range is an overflow. */
    void set(long value);

    void set(double value);

    void set(BigInteger unscaled);

    /** A string of bounded length, such as a number or a digest. */
    void set(String text);

    /** The value of an argument that has the result's type. */
    void copy(int argument);

    /** Adds a part of an argument to the text that the row gets. */
    void append(int argument, int from, int length);

    /** Appends one code point to the string result. */
    void appendCodePoint(int codePoint);

    /** The value is out of the range of the result's type: an error, whatever the mode. */
    void overflow();
  }
}
