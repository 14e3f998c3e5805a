package io.arrowraft.coprocessor.engine.window;

/**
 * The rows of its partition that a window function reads for the current row. {@code ROWS BETWEEN 2
 * PRECEDING AND CURRENT ROW} has the offsets -2 and 0. Both bounds are inclusive.
 */
public record AnalyticFrame(Bound first, Bound last) {
  /** One end of a frame. */
  public sealed interface Bound {}

  /** The row at a distance from the current row, which is negative for a preceding row. */
  public record RowOffset(int rows) implements Bound {}

  /** The first or last row of a set that contains the current row. */
  public enum Edge implements Bound {
    /** {@code UNBOUNDED PRECEDING} or {@code UNBOUNDED FOLLOWING}. */
    PARTITION,
    /** {@code CURRENT ROW} in a {@code RANGE} frame: the rows with the same sort keys. */
    PEERS
  }
}
