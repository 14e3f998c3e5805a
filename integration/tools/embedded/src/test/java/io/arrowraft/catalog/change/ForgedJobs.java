package io.arrowraft.catalog.change;

import io.arrowraft.keys.Bytes;
import io.arrowraft.table.SchemaState;
import io.arrowraft.table.TableSchema;

/** Encodes job records that only a malicious client would write. */
public final class ForgedJobs {
  private ForgedJobs() {}

  public static Bytes truncationRollingBack(long id, TableSchema table) {
    return JobCodec.encode(
        Job.queued(id, table.tableName(), new SchemaChange.Truncate(), true)
            .copy()
            .tableId(table.tableId())
            .state(SchemaState.DELETE_ONLY)
            .schemaVersion(table.schemaVersion())
            .phase(Job.Phase.ROLLING_BACK)
            .build());
  }
}
