package io.arrowraft.client.internal.table.change;

import io.arrowraft.client.data.KeyValue;
import io.arrowraft.client.internal.keyvalue.ScanPage;
import io.arrowraft.client.internal.table.change.Job.Phase;
import io.arrowraft.client.internal.table.schema.SchemaRecords;
import io.arrowraft.client.internal.txn.Transactions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.table.ConstraintSteps;
import io.arrowraft.table.RowReader;
import io.arrowraft.table.SchemaState;
import io.arrowraft.table.TableKeyFormatter;
import io.arrowraft.table.TableKeys;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.ValueException;
import io.arrowraft.table.evaluation.RowRules;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The steps of a job that adds a constraint or makes a column NOT NULL. The first step makes
 * writers enforce the constraint. After the fence, no transaction can commit a violating row, so it
 * suffices to read each row once, at any later timestamp and without locks.
 *
 * <p>Each round validates one page and stores its position in a {@link BackfillPart}, so another
 * client can take over.
 */
final class ConstraintValidation {
  private static final int PAGE_ROWS = 4096;

  private ConstraintValidation() {}

  static boolean appliesTo(SchemaChange change) {
    return change instanceof SchemaChange.AddConstraint
        || change instanceof SchemaChange.SetNotNull;
  }

  /** Returns the schema in which writers enforce the constraint. */
  static TableSchema first(SchemaChange change, TableSchema before) {
    return ConstraintSteps.add(
        before,
        change instanceof SchemaChange.SetNotNull notNull
            ? ConstraintSteps.notNull(notNull.column())
            : ((SchemaChange.AddConstraint) change).constraint());
  }

  /** Returns the step that publishes the constraint, or removes it if the job is rolling back. */
  static JobStep last(Job job, TableSchema before) {
    boolean failed = job.phase() == Phase.ROLLING_BACK;
    TableSchema after;
    if (failed) {
      after = ConstraintSteps.rolledBack(before);
    } else if (job.change() instanceof SchemaChange.SetNotNull notNull) {
      after = ConstraintSteps.validatedNotNull(before, notNull.column());
    } else {
      after = ConstraintSteps.validated(before);
    }
    return new JobStep(
        job.at(
            Phase.ENDING, failed ? SchemaState.ABSENT : SchemaState.PUBLIC, after.schemaVersion()),
        after,
        Optional.empty());
  }

  /** Validates the page of rows that begins at {@code start}. */
  static CompletableFuture<CheckedPage> nextPage(Transactions transactions, Job job, Bytes start) {
    KeyRange rows = TableKeys.tableRange(job.tableId());
    return transactions
        .timestamp()
        .thenApply(transactions::snapshotAt)
        .thenCompose(
            snapshot ->
                SchemaRecords.find(snapshot, job.table())
                    .thenCompose(
                        found ->
                            found
                                .filter(schema -> schema.tableId() == job.tableId())
                                .map(
                                    schema ->
                                        snapshot
                                            .scan(start, rows.end(), PAGE_ROWS)
                                            .thenApply(page -> validate(schema, page)))
                                .orElseGet(
                                    () ->
                                        CompletableFuture.completedFuture(
                                            CheckedPage.violated("the table was dropped")))));
  }

  private static CheckedPage validate(TableSchema schema, ScanPage page) {
    RowRules rules = new RowRules(schema);
    RowReader reader = new RowReader(schema);
    for (KeyValue pair : page.pairs()) {
      Object[] row = reader.read(pair.key().unsafeArray(), pair.value().unsafeArray());
      try {
        rules.check(row);
      } catch (ValueException violation) {
        return CheckedPage.violated(
            CheckedPage.Violation.ofRows(
                "existing rows are invalid",
                "the existing row with %s is invalid. %s Update or delete such rows first."
                    .formatted(
                        TableKeyFormatter.of(schema, pair.key().unsafeArray()),
                        violation.getMessage())));
      }
    }
    return new CheckedPage(page.pairs().size(), page.continuation(), Optional.empty());
  }
}
