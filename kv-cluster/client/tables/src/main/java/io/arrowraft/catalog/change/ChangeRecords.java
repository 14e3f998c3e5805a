package io.arrowraft.catalog.change;

import io.arrowraft.catalog.reclaim.DeleteRangeTask;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.table.SchemaEdit;
import io.arrowraft.table.SchemaState;
import io.arrowraft.table.TableName;
import java.util.Optional;

/**
 * Decodes the parts of schema change records that determine which keys another client accesses when
 * it continues the work. All methods throw if the record is corrupt.
 */
public final class ChangeRecords {

  /**
   * The subject of a job.
   *
   * @param tableId 0 before the change starts
   */
  public record JobSubject(long id, TableName table, SchemaChange change, long tableId) {}

  private ChangeRecords() {}

  public static JobSubject job(Bytes key, Bytes stored) {
    Job job = JobCodec.decode(key, stored);
    // A runner chooses these steps by phase and state, but privileges depend on the kind of change.
    if (!(job.change() instanceof SchemaChange.Alter)
        && (job.phase() == Job.Phase.ROLLING_BACK
            || job.state() == SchemaState.BACKFILL
            || job.stage() != Job.Stage.PREPARING)) {
      throw new InvalidRequestException(
          ErrorCode.CORRUPT_DATA,
          "Schema change " + job.id() + " is at a step that its kind of change does not have");
    }
    return new JobSubject(job.id(), job.table(), job.change(), job.tableId());
  }

  public static boolean renamesColumns(SchemaChange change) {
    return change instanceof SchemaChange.Alter alter
        && alter.actions().stream()
            .anyMatch(
                action ->
                    action instanceof SchemaChange.Edit edit
                        && edit.edits().stream()
                            .anyMatch(SchemaEdit.RenameColumn.class::isInstance));
  }

  public static boolean isBackfillPartOf(long tableId, Bytes stored) {
    return BackfillPart.decode(0, stored).isWithin(tableId);
  }

  /** Returns the range of a delete-range task, or empty if a client has already worked on it. */
  public static Optional<KeyRange> rangeOfNewTask(Bytes stored) {
    DeleteRangeTask task = DeleteRangeTask.decode(0, stored);
    return Optional.of(task.keys()).filter(keys -> task.equals(DeleteRangeTask.of(0, keys)));
  }

  public static KeyRange rangeOfTask(Bytes stored) {
    return DeleteRangeTask.decode(0, stored).keys();
  }
}
