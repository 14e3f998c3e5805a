package io.arrowraft.catalog.change;

import io.arrowraft.catalog.change.Job.Phase;
import io.arrowraft.catalog.change.Job.Stage;
import io.arrowraft.table.ChangingColumn;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.SchemaState;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.change.OnlineAlteration;
import io.arrowraft.table.change.SchemaStep;
import io.arrowraft.table.error.SchemaException;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The result of one step of a schema change job: the new job record and the new table schema.
 * Computing a step has no side effects, and throws {@link SchemaException} if the change is not
 * valid for the current schema.
 */
record JobStep(Job job, TableSchema schema) {
  private static JobStep of(JobBuilder job, SchemaState state, TableSchema after) {
    return new JobStep(job.state(state).schemaVersion(after.schemaVersion()).build(), after);
  }

  static JobStep first(Job queued, TableSchema before) {
    Job job =
        queued
            .copy()
            .phase(Phase.RUNNING)
            .tableId(before.tableId())
            .lastColumnId(before.evolution().lastColumnId())
            .lastIndexId(before.evolution().lastIndexId())
            .build();
    if (job.change() instanceof SchemaChange.Alter) {
      return next(job, before);
    }
    if (job.change() instanceof SchemaChange.RenameTable rename) {
      return of(
          job.copy().phase(Phase.ENDING),
          SchemaState.PUBLIC,
          SchemaStep.renamed(before, rename.to()));
    }
    if (job.change() instanceof SchemaChange.Swap swap) {
      requireStagedFor(swap, before);
      if (!swap.isRestore() && !swap.altersTable()) {
        ReplacedForeignKeys.requireKept(before, swap.staged());
      }
    } else if (job.change() instanceof SchemaChange.Replace replace) {
      ReplacedForeignKeys.requireKept(before, replace.definition());
    }
    // Block writes first: no row may be written under the old table id once readers use the new
    // one.
    return of(
        job.copy(), SchemaState.DELETE_ONLY, SchemaStep.table(before, SchemaState.DELETE_ONLY));
  }

  private static void requireStagedFor(SchemaChange.Swap swap, TableSchema before) {
    if (swap.replacedTableId() != 0 && swap.replacedTableId() != before.tableId()) {
      throw new SchemaException(
          "Table "
              + before.tableName()
              + " was truncated, replaced or re-created while its new rows were being written");
    }
    if (swap.isRestore()
        ? swap.restoredOver() != before.schemaVersion()
        : swap.sameDefinition() && !SchemaStep.hasSameStructure(before, swap.staged())) {
      throw new SchemaException(
          "Table " + before.tableName() + " was altered while its new rows were being written");
    }
  }

  /** Computes the next step of an alteration, which goes backward if the job is rolling back. */
  static JobStep next(Job job, TableSchema current) {
    if (job.phase() == Phase.ROLLING_BACK || job.stage() == Stage.PUBLISHED) {
      return retiring(job.copy(), OnlineAlteration.retired(current));
    }
    OnlineAlteration change =
        OnlineAlteration.of(
            current,
            job.lastColumnId(),
            job.lastIndexId(),
            ((SchemaChange.Alter) job.change())::applyTo);
    if (job.stage() == Stage.PREPARING) {
      List<SchemaState> states =
          change.addsIndexes()
              ? List.of(SchemaState.DELETE_ONLY, SchemaState.WRITE_ONLY, SchemaState.BACKFILL)
              : change.addsColumns()
                  ? List.of(SchemaState.DELETE_ONLY, SchemaState.WRITE_ONLY)
                  : List.of();
      int next = states.indexOf(job.state()) + 1;
      if (next < states.size()) {
        return of(job.copy(), states.get(next), change.prepared(states.get(next)));
      }
      if (change.needsValidation()) {
        return of(
            job.copy().stage(Stage.VALIDATING).fill(Job.Fill.expecting(job.fill().rowsExpected())),
            SchemaState.WRITE_ONLY,
            change.validating());
      }
    }
    return retiring(job.copy().stage(Stage.PUBLISHED), change.published());
  }

  private static JobStep retiring(JobBuilder job, TableSchema after) {
    boolean published = job.stage() == Stage.PUBLISHED && job.state() != SchemaState.DELETE_ONLY;
    if (OnlineAlteration.isSettled(after)) {
      return of(
          job.phase(Phase.ENDING), published ? SchemaState.PUBLIC : SchemaState.ABSENT, after);
    }
    Stream<SchemaState> hidden =
        Stream.concat(
            after.indexes().stream().map(IndexSchema::state),
            after.evolution().columns().stream().map(ChangingColumn::state));
    return of(
        job,
        hidden
            .min(Comparator.naturalOrder())
            .filter(state -> !state.reads())
            .orElse(SchemaState.WRITE_ONLY),
        after);
  }

  /** Returns whether the change moves the table to a new table id. */
  static boolean changesTableId(SchemaChange change) {
    return change instanceof SchemaChange.Truncate
        || change instanceof SchemaChange.Replace
        || change instanceof SchemaChange.Swap;
  }

  /** Returns the step that fails a change of the table id, and reopens the table for writes. */
  static JobStep reopened(Job job, TableSchema before, SchemaChangeException reason) {
    return of(
        job.failing(Phase.FAILED, reason).copy(),
        SchemaState.PUBLIC,
        SchemaStep.table(before, SchemaState.PUBLIC));
  }

  /**
   * Returns the final step of truncating or replacing a table. The job need not wait for
   * transactions that use the previous schema, because the schema of a table that is closed to
   * writes has no lease.
   */
  static JobStep swapped(Job job, TableSchema after) {
    return of(job.copy().phase(Phase.DONE), SchemaState.PUBLIC, after);
  }

  /** Returns whether a job can still be cancelled: readers do not see any of its effects yet. */
  static boolean isCancellable(Job job) {
    return job.phase() == Phase.QUEUED
        || (job.phase() == Phase.RUNNING
            && job.change() instanceof SchemaChange.Alter
            && job.stage() != Stage.PUBLISHED);
  }
}
