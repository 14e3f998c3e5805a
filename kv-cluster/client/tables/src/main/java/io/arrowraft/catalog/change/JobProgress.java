package io.arrowraft.catalog.change;

import io.arrowraft.table.SchemaState;
import io.arrowraft.table.TableName;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Progress of a schema change.
 *
 * @param change human-readable description of the change
 * @param phase QUEUED, RUNNING, ROLLING_BACK, ENDING, DONE or FAILED
 * @param state schema state of the index, column or table being changed
 * @param schemaVersion the table's schema version after the last step; 0 before the first step
 * @param rowsDone number of rows backfilled into the index
 * @param rowsExpected estimated total number of rows, if known
 * @param failure reason why the job is rolling back or has failed
 */
public record JobProgress(
    long id,
    TableName table,
    String change,
    String phase,
    SchemaState state,
    long schemaVersion,
    long rowsDone,
    OptionalLong rowsExpected,
    Optional<String> failure) {

  static JobProgress of(Job job, long rowsOfParts) {
    long done = job.fill().rowsDone() + rowsOfParts;
    long expected = job.fill().rowsExpected();
    return new JobProgress(
        job.id(),
        job.table(),
        job.change().describe(),
        job.phase().name(),
        job.state(),
        job.schemaVersion(),
        done,
        expected > 0 ? OptionalLong.of(Math.max(expected, done)) : OptionalLong.empty(),
        Optional.of(job.failure()).filter(text -> !text.isEmpty()));
  }
}
