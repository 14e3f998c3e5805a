package io.arrowraft.catalog.change;

import io.arrowraft.table.SchemaState;
import io.arrowraft.table.TableName;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Objects;

/**
 * The persistent state of a schema change. Every user can read it, so it must not contain keys or
 * values of rows.
 *
 * @param tableId id of the table when the change started; 0 before that
 * @param lastColumnId the highest column id when the change started; likewise {@code lastIndexId}
 * @param state schema state of the columns and indexes that are being added or dropped
 * @param schemaVersion schema version produced by the last step; 0 before the change starts
 * @param fill progress of the index backfill, or of the validation that follows it
 * @param cancelled whether cancellation has been requested
 * @param failure reason why the job failed; empty if it succeeded or may still succeed
 * @param owner id of the client that is running the job; 0 if there is none
 * @param ownedUntilMillis placement driver time after which another client may take over
 */
@RecordBuilder
record Job(
    long id,
    TableName table,
    SchemaChange change,
    boolean checksForeignKeys,
    Phase phase,
    Stage stage,
    long tableId,
    long lastColumnId,
    long lastIndexId,
    SchemaState state,
    long schemaVersion,
    Fill fill,
    boolean cancelled,
    String failure,
    SchemaChangeException.Kind failureKind,
    long owner,
    long ownedUntilMillis) {
  /** The stages of {@link io.arrowraft.table.change.OnlineAlteration}. */
  enum Stage {
    PREPARING,
    VALIDATING,
    /** The change is visible and can no longer fail. */
    PUBLISHED
  }

  enum Phase {
    QUEUED,
    RUNNING,
    /** The job failed or was cancelled and is being rolled back. */
    ROLLING_BACK,
    /**
     * The last step has committed, and the job is waiting until no transaction can commit with the
     * previous schema.
     */
    ENDING,
    DONE,
    FAILED;

    boolean isOver() {
      return this == DONE || this == FAILED;
    }
  }

  /**
   * Progress of the scan that builds an index or checks the rows.
   *
   * @param rowsDone number of rows read, excluding those counted in the part records
   * @param rowsExpected estimated total number of rows; 0 if unknown
   * @param parts number of ranges that the remaining rows are divided into, each with its own
   *     record; 0 if not divided
   */
  record Fill(long rowsDone, long rowsExpected, boolean complete, int parts) {
    static final Fill NONE = new Fill(0, 0, false, 0);

    static Fill expecting(long rows) {
      return new Fill(0, rows, false, 0);
    }

    Fill inParts(int count) {
      return new Fill(rowsDone, rowsExpected, complete, count);
    }

    /** Returns the progress after all row ranges of the index backfill have completed. */
    Fill completed(long rowsOfParts) {
      return new Fill(rowsDone + rowsOfParts, rowsExpected, true, 0);
    }
  }

  Job {
    Objects.requireNonNull(table, "table");
    Objects.requireNonNull(change, "change");
    Objects.requireNonNull(phase, "phase");
    Objects.requireNonNull(state, "state");
    Objects.requireNonNull(fill, "fill");
    Objects.requireNonNull(failure, "failure");
  }

  static Job queued(long id, TableName table, SchemaChange change, boolean checksForeignKeys) {
    return JobBuilder.builder()
        .id(id)
        .table(table)
        .change(change)
        .checksForeignKeys(checksForeignKeys)
        .phase(Phase.QUEUED)
        .stage(Stage.PREPARING)
        .state(SchemaState.ABSENT)
        .fill(Fill.NONE)
        .failure("")
        .failureKind(SchemaChangeException.Kind.OTHER)
        .build();
  }

  JobBuilder copy() {
    return JobBuilder.builder(this);
  }

  Job in(Phase newPhase) {
    return copy().phase(newPhase).build();
  }

  Job filled(Fill newFill) {
    return copy().fill(newFill).build();
  }

  /** Returns a copy that is rolling back or has failed, for the given reason. */
  Job failing(Phase newPhase, SchemaChangeException reason) {
    return copy().phase(newPhase).failure(reason.recorded()).failureKind(reason.kind()).build();
  }

  /**
   * Returns whether this job record and {@code other} have the same next step, regardless of their
   * owners.
   */
  boolean isAtSameStep(Job other) {
    return phase == other.phase
        && stage == other.stage
        && state == other.state
        && schemaVersion == other.schemaVersion
        && cancelled == other.cancelled;
  }
}
