package io.arrowraft.rows;

/**
 * Options that control how a bulk load divides and sends its rows.
 *
 * @param rowsPerTransaction maximum number of rows in a transaction
 * @param bytesPerTransaction approximate maximum size of a transaction
 * @param transactionsInFlight maximum number of concurrent commits
 * @param batchBytes maximum size of the keys and values in one request
 */
public record LoadOptions(
    int rowsPerTransaction, int bytesPerTransaction, int transactionsInFlight, int batchBytes) {
  public LoadOptions {
    if (rowsPerTransaction < 1
        || bytesPerTransaction < 1
        || transactionsInFlight < 1
        || batchBytes < 1) {
      throw new IllegalArgumentException(
          "All bulk load limits must be at least 1: rowsPerTransaction="
              + rowsPerTransaction
              + ", bytesPerTransaction="
              + bytesPerTransaction
              + ", transactionsInFlight="
              + transactionsInFlight
              + ", batchBytes="
              + batchBytes);
    }
  }

  /**
   * Returns the defaults: 5,000 rows or 1 MiB per transaction, four concurrent commits, 256 KiB
   * requests.
   */
  public static LoadOptions defaults() {
    return new LoadOptions(5_000, 1 << 20, 4, 256 << 10);
  }
}
