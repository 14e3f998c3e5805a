package io.arrowraft.table;

import io.arrowraft.table.error.SchemaException;
import io.arrowraft.table.error.ValueException;

/** Specifies how an integer primary key is generated for a row that does not provide one. */
public sealed interface AutoId {
  AutoId NONE = new None();
  AutoId INCREMENT = new Increment(false);

  /**
   * The table property that holds the least number that the table's counter may return. A table
   * that has it follows MySQL's rule for {@code AUTO_INCREMENT}: truncation restarts the counter at
   * 1.
   */
  String FIRST_NUMBER = "mysql.auto-increment";

  /** Returns whether keys are always generated, so that new rows must not provide one. */
  default boolean isAlways() {
    return this instanceof Increment increment && increment.always();
  }

  /**
   * Keys are not generated. Each row must provide its key, unless the table uses a hidden row ID.
   */
  record None() implements AutoId {}

  /**
   * Auto-increment keys. They are unique and increase within one client, but may have gaps.
   *
   * @param always whether rows are forbidden to provide their own keys; does not apply to imported
   *     rows
   */
  record Increment(boolean always) implements AutoId {}

  /**
   * Auto-random keys, which consist of a counter prefixed with {@code shardBits} bits that vary per
   * transaction. This spreads inserts across regions and avoids a hotspot at the end of the table.
   * The sign bit is always zero.
   */
  record Random(int shardBits) implements AutoId {
    public static final int SHARD_BITS_DEFAULT = 5;
    private static final int SHARD_BITS_MAX = 15;

    public Random {
      if (shardBits < 1 || shardBits > SHARD_BITS_MAX) {
        throw new SchemaException(
            "The number of auto-random shard bits must be between 1 and "
                + SHARD_BITS_MAX
                + ", but is "
                + shardBits
                + ".");
      }
    }

    /** Returns the number of bits available to the counter. */
    public int counterBits() {
      return Long.SIZE - 1 - shardBits;
    }

    /**
     * Returns the ID for a counter value.
     *
     * @param startTs the transaction's start timestamp, whose hash selects the shard
     * @throws ValueException if the counter has overflowed its bits
     */
    public long idOf(long number, long startTs) {
      if (number < 1 || number >>> counterBits() != 0) {
        throw new ValueException(
            "The table's auto-random IDs are exhausted: "
                + number
                + " needs more than "
                + counterBits()
                + " bits.");
      }
      long shard = (startTs * 0x9E3779B97F4A7C15L) >>> (Long.SIZE - shardBits);
      return shard << counterBits() | number;
    }
  }
}
