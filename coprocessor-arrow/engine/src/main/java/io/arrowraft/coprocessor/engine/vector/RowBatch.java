package io.arrowraft.coprocessor.engine.vector;

/** Some rows between two steps. The vectors are good until the step that made them runs again. */
public final class RowBatch {
  /** Rows that steps work on at a time: few enough for the columns to stay in the caches. */
  public static final int ROWS_MAX = 1024;

  public final Vector[] columns;
  public int count;

  public RowBatch(int columnCount) {
    columns = new Vector[columnCount];
  }

  /** A column whose values can be read, even if it came as codes of a dictionary. */
  public Vector resolved(int column) {
    if (columns[column] instanceof BytesVector text) {
      text.resolve(count);
    }
    return columns[column];
  }
}
