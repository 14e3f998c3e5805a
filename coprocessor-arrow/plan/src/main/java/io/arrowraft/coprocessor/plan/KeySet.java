package io.arrowraft.coprocessor.plan;

import io.arrowraft.keys.Bytes;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TextType;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.List;

/**
 * A runtime join filter: the keys of one side of a join, which a store uses to filter the other
 * side. It has no false negatives but may have false positives, so the join must still compare
 * keys.
 *
 * <p>A key is a long: an integer, a number of days or microseconds, the lower 64 bits of an
 * unscaled decimal, or the {@link KeyHash} of a string. Dense keys are stored as an exact bitmap;
 * for example, 70, 71 and 74 become {@code min=70, max=74, 10011}. Sparse keys are stored as a
 * Bloom filter that sets four bits within one word (Lang et al., VLDB 2019). In both forms, a
 * lookup reads one word directly from the bytes received with the plan:
 *
 * <pre>form | min | max | word ...     (64 bits each, little endian)</pre>
 */
public final class KeySet {
  /**
   * Maximum number of keys. At this size the Bloom filter has 8 bits per key and a false positive
   * rate of about 1 in 30.
   */
  public static final int KEYS_MAX = 1 << 20;

  private static final int WORDS_MAX = 1 << 17;

  /**
   * Size in 64-bit words (32 KiB) up to which a bitmap is used instead of a Bloom filter,
   * regardless of how sparse the keys are.
   */
  private static final int SMALL_BITMAP_WORDS = 1 << 12;

  private static final int BLOOM_KEYS_PER_WORD = 4;

  /** The digits of BIGINT UNSIGNED. Its values all differ in their lower 64 bits. */
  private static final int DECIMAL_DIGITS_MAX = 20;

  private static final long BITMAP = 1;
  private static final long BLOOM = 2;
  private static final int HEADER_BYTES = 3 * Long.BYTES;
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private final byte[] bytes;
  private final long form;
  private final long min;
  private final long max;
  private final int words;

  private KeySet(byte[] bytes) {
    this.bytes = bytes;
    this.form = (long) LONGS.get(bytes, 0);
    this.min = (long) LONGS.get(bytes, Long.BYTES);
    this.max = (long) LONGS.get(bytes, 2 * Long.BYTES);
    this.words = (bytes.length - HEADER_BYTES) / Long.BYTES;
  }

  /** Returns whether values of this type can be used as keys. */
  public static boolean supportsType(DataType type) {
    if (type instanceof TextType) {
      return false; // strings that a collation treats as equal have different hashes
    }
    return switch (type.kind()) {
      case TINYINT, SMALLINT, INTEGER, BIGINT, DATE, TIMESTAMP, TIMESTAMP_NTZ, STRING, BINARY ->
          true;
      case DECIMAL -> ((DataType.Decimal) type).precision() <= DECIMAL_DIGITS_MAX;
      case BOOLEAN, FLOAT, DOUBLE, JSON -> false;
      case ARRAY, MAP, STRUCT, VARIANT -> false;
    };
  }

  /** Builds a set of the given keys that takes at most 1 MiB. */
  public static KeySet of(long... keys) {
    long min = Long.MAX_VALUE;
    long max = Long.MIN_VALUE;
    for (long key : keys) {
      min = Math.min(min, key);
      max = Math.max(max, key);
    }
    long bitmapWords = bitmapWords(min, max);
    boolean dense = bitmapWords <= Math.min(WORDS_MAX, Math.max(SMALL_BITMAP_WORDS, keys.length));
    int words =
        dense ? (int) bitmapWords : Math.min(WORDS_MAX, keys.length / BLOOM_KEYS_PER_WORD + 1);
    byte[] bytes = new byte[HEADER_BYTES + words * Long.BYTES];
    LONGS.set(bytes, 0, dense ? BITMAP : BLOOM);
    LONGS.set(bytes, Long.BYTES, min);
    LONGS.set(bytes, 2 * Long.BYTES, max);
    KeySet set = new KeySet(bytes);
    for (long key : keys) {
      set.add(key);
    }
    return set;
  }

  /** Wraps the set of a validated {@link ScalarFunction#IN_KEY_SET} call without copying it. */
  public static KeySet of(Expression.Call call) {
    Expression.Literal set = (Expression.Literal) call.arguments().get(1);
    return new KeySet(((Bytes) set.value().orElseThrow()).unsafeArray());
  }

  /** Checks the signature of an {@link ScalarFunction#IN_KEY_SET} call. */
  static boolean matchesSignature(List<Expression> arguments, DataType result) {
    return arguments.size() == 2
        && result.equals(DataType.BOOLEAN)
        && supportsType(arguments.get(0).type())
        && arguments.get(1) instanceof Expression.Literal literal
        && literal.value().orElse(null) instanceof Bytes set
        && set.length() > HEADER_BYTES
        && new KeySet(set.unsafeArray()).isWellFormed();
  }

  private boolean isWellFormed() {
    return form == BITMAP ? words == bitmapWords(min, max) : form == BLOOM && words > 0;
  }

  /** Returns a predicate that tests whether {@code value} is in this set. */
  public Expression.Call test(Expression value) {
    return Expression.predicate(
        ScalarFunction.IN_KEY_SET,
        value,
        Expression.Literal.of(DataType.BINARY, Bytes.wrap(bytes)));
  }

  public boolean mightContain(long key) {
    if (key < min || key > max) {
      return false;
    }
    if (form == BITMAP) {
      return ((word(bitmapIndex(key)) >>> (key - min)) & 1) != 0;
    }
    long hash = KeyHash.of(key);
    long bits = bloomBits(hash);
    return (word(bloomIndex(hash)) & bits) == bits;
  }

  /**
   * Returns whether the set might contain a key between {@code low} and {@code high}, inclusive.
   */
  public boolean intersects(long low, long high) {
    long from = Math.max(low, min);
    long to = Math.min(high, max);
    if (from > to || form == BLOOM) {
      return from <= to;
    }
    int last = bitmapIndex(to);
    long wanted = -1L << (from - min);
    for (int index = bitmapIndex(from); index < last; index++) {
      if ((word(index) & wanted) != 0) {
        return true;
      }
      wanted = -1L;
    }
    return (word(last) & wanted & (-1L >>> ~(to - min))) != 0;
  }

  private void add(long key) {
    long hash = KeyHash.of(key);
    int index = form == BITMAP ? bitmapIndex(key) : bloomIndex(hash);
    long bits = form == BITMAP ? 1L << (key - min) : bloomBits(hash);
    LONGS.set(bytes, HEADER_BYTES + index * Long.BYTES, word(index) | bits);
  }

  private long word(int index) {
    return (long) LONGS.get(bytes, HEADER_BYTES + index * Long.BYTES);
  }

  private static long bitmapWords(long min, long max) {
    return ((max - min) >>> 6) + 1;
  }

  private int bitmapIndex(long key) {
    return (int) ((key - min) >>> 6);
  }

  private int bloomIndex(long hash) {
    return (int) (((hash >>> 32) * words) >>> 32);
  }

  private static long bloomBits(long hash) {
    return (1L << hash) | (1L << (hash >>> 6)) | (1L << (hash >>> 12)) | (1L << (hash >>> 18));
  }

  @Override
  public String toString() {
    return (form == BITMAP ? "bitmap" : "Bloom filter") + " of " + bytes.length + " bytes";
  }
}
