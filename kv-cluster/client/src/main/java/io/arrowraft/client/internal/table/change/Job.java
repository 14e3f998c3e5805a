package io.arrowraft.client.internal.table.change;

import io.arrowraft.table.SchemaState;
import io.arrowraft.table.TableName;
import java.util.Objects;

/**
 * The persistent state of a schema change. Every user can read it, so it must not contain keys or
 * values of rows.
 *
 * @param tableId id of the table when the change started; 0 before that
 * @param objectId id of the index or column being changed, or the table's new id; 0 before the
 *     change starts
 * @param state schema state of the object being changed
 * @param schemaVersion schema version produced by the last step; 0 before the change starts
 * @param fill progress of the index backfill
 * @param cancelled whether cancellation has been requested
 * @param failure reason why the job failed; empty if it succeeded or may still succeed
 * @param owner id of the client that is running the job; 0 if there is none
 * @param ownedUntilMillis placement driver time after which another client may take over
 */
record Job(
    long id,
    TableName table,
    SchemaChange change,
    Phase phase,
    long tableId,
    long objectId,
    SchemaState state,
    long schemaVersion,
    Fill fill,
    boolean cancelled,
    String failure,
    long owner,
    long ownedUntilMillis) {

  enum Phase {
    QUEUED(1),
    RUNNING(2),
    /** The job failed or was cancelled and is being rolled back. */
    ROLLING_BACK(3),
    /**
     * The last step has committed, and the job is waiting until no transaction can commit with the
     * previous schema.
     */
    ENDING(4),
    DONE(5),
    FAILED(6);

    private final int code;

    Phase(int code) {
      this.code = code;
    }

    int code() {
      return code;
    }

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

  Job withChange(SchemaChange other) {
    return new Job(
        id,
        table,
        other,
        phase,
        tableId,
        objectId,
        state,
        schemaVersion,
        fill,
        cancelled,
        failure,
        owner,
        ownedUntilMillis);
  }

  static Job queued(long id, TableName table, SchemaChange change) {
    return new Job(
        id, table, change, Phase.QUEUED, 0, 0, SchemaState.ABSENT, 0, Fill.NONE, false, "", 0, 0);
  }

  /**
   * Returns a copy in the {@code RUNNING} phase, with the ids of the table and of the index or
   * column being changed.
   */
  Job begun(long onTable, long object, SchemaState newState, long version) {
    Builder builder = new Builder(this).withState(Phase.RUNNING, newState, version);
    builder.tableId = onTable;
    builder.objectId = object;
    return builder.job();
  }

  /** Returns a copy with the given phase, schema state and schema version. */
  Job at(Phase newPhase, SchemaState newState, long version) {
    return new Builder(this).withState(newPhase, newState, version).job();
  }

  Job in(Phase newPhase) {
    return at(newPhase, state, schemaVersion);
  }

  Job withObject(long object) {
    Builder builder = new Builder(this);
    builder.objectId = object;
    return builder.job();
  }

  Job filled(Fill newFill) {
    Builder builder = new Builder(this);
    builder.fill = newFill;
    return builder.job();
  }

  /** Returns a copy that is rolling back or has failed, for the given reason. */
  Job failing(Phase newPhase, String reason) {
    Builder builder = new Builder(this).withState(newPhase, state, schemaVersion);
    builder.failure = reason;
    return builder.job();
  }

  Job cancel() {
    Builder builder = new Builder(this);
    builder.cancelled = true;
    return builder.job();
  }

  Job ownedBy(long newOwner, long untilMillis) {
    Builder builder = new Builder(this);
    builder.owner = newOwner;
    builder.ownedUntilMillis = untilMillis;
    return builder.job();
  }

  /** Mutable builder for the fields of a job that can change. */
  private static final class Builder {
    private final Job from;
    private Phase phase;
    private long tableId;
    private long objectId;
    private SchemaState state;
    private long schemaVersion;
    private Fill fill;
    private boolean cancelled;
    private String failure;
    private long owner;
    private long ownedUntilMillis;

    Builder(Job from) {
      this.from = from;
      this.phase = from.phase;
      this.tableId = from.tableId;
      this.objectId = from.objectId;
      this.state = from.state;
      this.schemaVersion = from.schemaVersion;
      this.fill = from.fill;
      this.cancelled = from.cancelled;
      this.failure = from.failure;
      this.owner = from.owner;
      this.ownedUntilMillis = from.ownedUntilMillis;
    }

    Builder withState(Phase newPhase, SchemaState newState, long version) {
      phase = newPhase;
      state = newState;
      schemaVersion = version;
      return this;
    }

    Job job() {
      return new Job(
          from.id,
          from.table,
          from.change,
          phase,
          tableId,
          objectId,
          state,
          schemaVersion,
          fill,
          cancelled,
          failure,
          owner,
          ownedUntilMillis);
    }
  }

  /**
   * Returns whether this job record and {@code other} have the same next step, regardless of their
   * owners.
   */
  boolean isAtSameStep(Job other) {
    return phase == other.phase
        && state == other.state
        && schemaVersion == other.schemaVersion
        && cancelled == other.cancelled;
  }
}
