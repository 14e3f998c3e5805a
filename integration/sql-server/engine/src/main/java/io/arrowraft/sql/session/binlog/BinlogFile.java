package io.arrowraft.sql.session.binlog;

import java.util.Locale;

/**
 * The record of one file of the binlog.
 *
 * @param transactionsBefore the number of the last GTID of the earlier files
 * @param previousSize the final size of the preceding file
 */
public record BinlogFile(
    long number, long transactionsBefore, long createdMillis, long previousSize) {
  public static String nameOf(long number) {
    return String.format(Locale.ROOT, "binlog.%06d", number);
  }

  public String name() {
    return nameOf(number);
  }

  public BinlogPosition start() {
    return new BinlogPosition(number, BinlogPosition.FIRST_OFFSET, transactionsBefore);
  }
}
