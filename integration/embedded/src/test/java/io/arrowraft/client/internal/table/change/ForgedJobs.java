package io.arrowraft.client.internal.table.change;

import io.arrowraft.keys.Bytes;
import io.arrowraft.table.SchemaState;
import io.arrowraft.table.TableSchema;

/** Encodes job records that only a malicious client would write. */
public final class ForgedJobs {
  private ForgedJobs() {}

  public static Bytes truncationRollingBack(long id, TableSchema table, long indexId) {
    return JobCodec.encode(
        Job.queued(id, table.tableName(), new SchemaChange.Truncate())
            .begun(table.tableId(), indexId, SchemaState.DELETE_ONLY, table.schemaVersion())
            .in(Job.Phase.ROLLING_BACK));
  }
}
