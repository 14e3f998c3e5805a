package io.arrowraft.spark.write;

/** The kind of a write, which determines what happens to the table's existing rows. */
sealed interface WriteKind {
  /** Existing rows are kept. */
  record Append() implements WriteKind {}

  /** A new row replaces the existing row with the same key. */
  record Upsert() implements WriteKind {}

  /** Spark identifies the rows to change: {@code UPDATE}, {@code DELETE} or {@code MERGE}. */
  record Delta() implements WriteKind {}

  /** The rows that match a condition are deleted. */
  record Overwrite(org.apache.spark.sql.Column condition) implements WriteKind {}

  /** The rows of the partitions that receive new rows are deleted. */
  record DynamicOverwrite() implements WriteKind {}
}
