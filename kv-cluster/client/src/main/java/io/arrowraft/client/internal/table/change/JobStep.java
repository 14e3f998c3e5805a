package io.arrowraft.client.internal.table.change;

import io.arrowraft.client.internal.table.change.Job.Phase;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.table.ConstraintSteps;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.SchemaException;
import io.arrowraft.table.SchemaState;
import io.arrowraft.table.SchemaStep;
import io.arrowraft.table.TableKeys;
import io.arrowraft.table.TableSchema;
import java.util.List;
import java.util.Optional;

/**
 * The result of one step of a schema change job: the new job record and the new table schema.
 * Computing a step has no side effects.
 *
 * @param schema the new schema; unchanged if the step only updates the job
 * @param dropped key range that becomes unused once no transaction can commit with the previous
 *     schema
 */
record JobStep(Job job, TableSchema schema, Optional<KeyRange> dropped) {
  private static final List<SchemaState> INDEX_IN =
      List.of(
          SchemaState.DELETE_ONLY,
          SchemaState.WRITE_ONLY,
          SchemaState.BACKFILL,
          SchemaState.PUBLIC);
  private static final List<SchemaState> COLUMN_IN =
      List.of(SchemaState.DELETE_ONLY, SchemaState.WRITE_ONLY, SchemaState.PUBLIC);
  private static final List<SchemaState> OUT =
      List.of(SchemaState.WRITE_ONLY, SchemaState.DELETE_ONLY, SchemaState.ABSENT);

  /**
   * Computes the first step.
   *
   * @throws SchemaException if the change is not valid for the current schema
   */
  static JobStep first(Job job, TableSchema before) {
    SchemaChange change = job.change();
    if (change instanceof SchemaChange.AddIndex add) {
      TableSchema after = SchemaStep.addIndex(before, add.name(), add.unique(), add.columns());
      return begun(job, after, after.evolution().lastIndexId(), SchemaState.DELETE_ONLY);
    }
    if (change instanceof SchemaChange.DropIndex drop) {
      IndexSchema index = requireIndex(before, drop.name());
      return begun(
          job,
          SchemaStep.index(before, index.id(), SchemaState.WRITE_ONLY),
          index.id(),
          SchemaState.WRITE_ONLY);
    }
    if (change instanceof SchemaChange.AddColumns add) {
      TableSchema after = SchemaStep.addColumns(before, add.columns());
      return begun(job, after, after.evolution().lastColumnId(), SchemaState.DELETE_ONLY);
    }
    if (change instanceof SchemaChange.DropColumns drop) {
      SchemaStep.requireDroppable(before, drop.names());
      return begun(
          job,
          SchemaStep.columns(before, drop.names(), SchemaState.WRITE_ONLY),
          0,
          SchemaState.WRITE_ONLY);
    }
    if (change instanceof SchemaChange.Edit edit) {
      TableSchema after = SchemaStep.edited(before, edit.edits());
      return after.evolution().narrower().isEmpty()
          ? singleStep(job, after)
          : begun(job, after, 0, SchemaState.WRITE_ONLY);
    }
    if (ConstraintValidation.appliesTo(change)) {
      TableSchema after = ConstraintValidation.first(change, before);
      return ConstraintSteps.validating(after).isEmpty()
          ? singleStep(job, after)
          : begun(job, after, 0, SchemaState.WRITE_ONLY);
    }
    if (change instanceof SchemaChange.RenameTable rename) {
      return singleStep(job, SchemaStep.renamed(before, rename.to()));
    }
    if (change instanceof SchemaChange.Swap swap
        && swap.replacedTableId() != 0
        && swap.replacedTableId() != before.tableId()) {
      throw new SchemaException(
          "Table "
              + before.tableName()
              + " was truncated, replaced or re-created while its new rows were being written");
    }
    if (change instanceof SchemaChange.Swap swap
        && (swap.isRestore()
            ? swap.restoredOver() != before.schemaVersion()
            : swap.sameDefinition() && !SchemaStep.hasSameStructure(before, swap.staged()))) {
      throw new SchemaException(
          "Table " + before.tableName() + " was altered while its new rows were being written");
    }
    // Block writes first: no row may be written under the old table id once readers use the new
    // one.
    return begun(
        job, SchemaStep.table(before, SchemaState.DELETE_ONLY), 0, SchemaState.DELETE_ONLY);
  }

  /** Returns the step of a change that completes in a single step. */
  private static JobStep singleStep(Job job, TableSchema after) {
    Job begun = job.begun(after.tableId(), 0, SchemaState.PUBLIC, after.schemaVersion());
    return new JobStep(begun.in(Phase.ENDING), after, Optional.empty());
  }

  private static JobStep begun(Job job, TableSchema after, long objectId, SchemaState state) {
    return new JobStep(
        job.begun(after.tableId(), objectId, state, after.schemaVersion()),
        after,
        Optional.empty());
  }

  private static IndexSchema requireIndex(TableSchema schema, String name) {
    return schema
        .index(name)
        .orElseThrow(
            () ->
                new SchemaException("Table " + schema.tableName() + " has no index named " + name));
  }

  /** Computes the next step: forward, or backward if the job is rolling back. */
  static JobStep next(Job job, TableSchema before) {
    if (ConstraintValidation.appliesTo(job.change())) {
      return ConstraintValidation.last(job, before);
    }
    SchemaState target =
        job.phase() == Phase.ROLLING_BACK ? back(job.state()) : forward(job.change(), job.state());
    TableSchema after = next(job, before, target);
    boolean last = target == SchemaState.PUBLIC || target == SchemaState.ABSENT;
    Optional<KeyRange> dropped =
        target == SchemaState.ABSENT && isIndexChange(job.change())
            ? Optional.of(TableKeys.indexRange(before.tableId(), job.objectId()))
            : Optional.empty();
    return new JobStep(
        job.at(last ? Phase.ENDING : job.phase(), target, after.schemaVersion()), after, dropped);
  }

  private static TableSchema next(Job job, TableSchema before, SchemaState target) {
    SchemaChange change = job.change();
    if (change instanceof SchemaChange.Edit) {
      return SchemaStep.widened(before);
    }
    if (change instanceof SchemaChange.AddColumns add) {
      return SchemaStep.columns(before, add.names(), target);
    }
    return change instanceof SchemaChange.DropColumns drop
        ? SchemaStep.columns(before, drop.names(), target)
        : SchemaStep.index(before, job.objectId(), target);
  }

  /** Returns whether the change moves the table to a new table id. */
  static boolean changesTableId(SchemaChange change) {
    return change instanceof SchemaChange.Truncate
        || change instanceof SchemaChange.Replace
        || change instanceof SchemaChange.Swap;
  }

  /**
   * Returns the final step for a table whose rows could not be replaced with staged rows. The step
   * fails the job and reopens the table for writes.
   */
  static JobStep reopened(Job job, TableSchema before, String reason) {
    TableSchema after = SchemaStep.table(before, SchemaState.PUBLIC);
    return new JobStep(
        job.at(job.phase(), SchemaState.PUBLIC, after.schemaVersion())
            .failing(Phase.FAILED, reason),
        after,
        Optional.empty());
  }

  /**
   * Returns the final step of truncating or replacing a table. The job need not wait for
   * transactions that use the previous schema, because the schema of a table that is closed to
   * writes has no lease.
   */
  static JobStep swapped(Job job, TableSchema before, TableSchema after) {
    return new JobStep(
        job.at(Phase.DONE, SchemaState.PUBLIC, after.schemaVersion()).withObject(after.tableId()),
        after,
        Optional.of(KeyRange.prefix(TableKeys.tablePrefix(before.tableId()))));
  }

  static boolean isIndexChange(SchemaChange change) {
    return change instanceof SchemaChange.AddIndex || change instanceof SchemaChange.DropIndex;
  }

  /**
   * Returns whether a job can still be cancelled: it has not started, or the index or columns that
   * it adds are not in use yet.
   */
  static boolean isCancellable(Job job) {
    boolean adds =
        job.change() instanceof SchemaChange.AddIndex
            || job.change() instanceof SchemaChange.AddColumns
            || ConstraintValidation.appliesTo(job.change());
    return job.phase() == Phase.QUEUED || (adds && job.phase() == Phase.RUNNING);
  }

  private static SchemaState forward(SchemaChange change, SchemaState state) {
    List<SchemaState> way =
        change instanceof SchemaChange.AddIndex ? INDEX_IN : comesIntoUse(change) ? COLUMN_IN : OUT;
    return way.get(way.indexOf(state) + 1);
  }

  private static boolean comesIntoUse(SchemaChange change) {
    return change instanceof SchemaChange.AddColumns || change instanceof SchemaChange.Edit;
  }

  private static SchemaState back(SchemaState state) {
    return state == SchemaState.DELETE_ONLY ? SchemaState.ABSENT : SchemaState.DELETE_ONLY;
  }
}
