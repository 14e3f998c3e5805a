package io.arrowraft.coprocessor.engine.vector;

/**
 * A batch of rows passed between operators. The vectors are valid until the operator that produced
 * them runs again.
 */
public final class RowBatch {
  /** Maximum number of rows per batch, small enough for the columns to stay in the CPU caches. */
  public static final int ROWS_MAX = 1024;

  public final Vector[] columns;
  public int count;

  public RowBatch(int columnCount) {
    columns = new Vector[columnCount];
  }

  /** Returns a column with any dictionary codes resolved, so that its values can be read. */
  public Vector resolved(int column) {
    if (columns[column] instanceof BytesVector text) {
      text.resolve(count);
    }
    return columns[column];
  }
}
