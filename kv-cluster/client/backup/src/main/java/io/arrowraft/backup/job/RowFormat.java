package io.arrowraft.backup.job;

/** The file format for table rows. Both formats can be restored. */
public enum RowFormat {
  /** Keys and values in their stored encoding. This is the faster format. */
  PAIRS,
  /** Parquet files with one column per table column. */
  PARQUET
}
