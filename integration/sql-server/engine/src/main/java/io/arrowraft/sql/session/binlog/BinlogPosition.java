package io.arrowraft.sql.session.binlog;

/**
 * A position between two transactions of the binlog.
 *
 * @param transactions the number of the last GTID before the position
 */
public record BinlogPosition(long file, long offset, long transactions) {
  /** The offset of a file's first event. The magic number before it is not stored. */
  public static final int FIRST_OFFSET = 4;

  public String fileName() {
    return BinlogFile.nameOf(file);
  }
}
