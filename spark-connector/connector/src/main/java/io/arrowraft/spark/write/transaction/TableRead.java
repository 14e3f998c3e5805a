package io.arrowraft.spark.write.transaction;

import io.arrowraft.keys.Timestamps;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.table.TableName;

/** The snapshot at which a statement has read the table that it writes. */
public record TableRead(TableName table, long tableId, long timestamp) {
  /** Returns the error for a write that would discard a change made after this snapshot. */
  public RuntimeException conflict() {
    return TikvException.of(
        TikvException.Code.CONFLICT,
        "Table %s was modified after the statement read it at timestamp %s. Nothing was changed. Run the statement again."
            .formatted(table, Timestamps.describe(timestamp)));
  }
}
