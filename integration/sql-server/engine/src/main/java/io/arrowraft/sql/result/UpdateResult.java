package io.arrowraft.sql.result;

/**
 * The result of a statement that returns no rows.
 *
 * @param affectedRows the rows that changed, counted as MySQL counts them
 * @param matchedRows the same, but including the rows that an update left as they were
 * @param generatedKey the first key that the statement generated, or 0
 * @param insertId what MySQL reports to the driver: the generated key, or else the {@code
 *     AUTO_INCREMENT} value of the last row that an insert stored or updated, or 0
 */
public record UpdateResult(long affectedRows, long matchedRows, long generatedKey, long insertId)
    implements StatementResult {
  public static final UpdateResult NONE = new UpdateResult(0, 0, 0);

  public UpdateResult(long affectedRows, long matchedRows, long generatedKey) {
    this(affectedRows, matchedRows, generatedKey, generatedKey);
  }
}
