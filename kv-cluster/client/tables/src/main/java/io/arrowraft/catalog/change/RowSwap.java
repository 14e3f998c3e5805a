package io.arrowraft.catalog.change;

import io.arrowraft.catalog.name.CatalogNames;
import io.arrowraft.catalog.reclaim.DeleteRangeTasks;
import io.arrowraft.catalog.record.DelegatedCalls;
import io.arrowraft.catalog.record.MetaCounter;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.catalog.record.StreamMarkers;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.Transactions;
import io.arrowraft.table.AutoId;
import io.arrowraft.table.Column;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.change.SchemaStep;
import io.arrowraft.table.row.TableKeys;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The schema change step that truncates a table or replaces its rows with those of a staging table.
 * The table is already closed to writes.
 */
final class RowSwap {
  private final Transactions transactions;

  RowSwap(Transactions transactions) {
    this.transactions = transactions;
  }

  /**
   * Computes the step. If the table keeps its schema, the commit markers of streams that write to
   * it move to the new table id, just as they would survive a deletion of all rows. The markers of
   * applications always move. A restored table has the markers that belong to its rows instead.
   */
  CompletableFuture<JobStep> step(OptimisticTransaction transaction, Job job, TableSchema before) {
    boolean keepsSchema =
        job.change() instanceof SchemaChange.Truncate
            || (job.change() instanceof SchemaChange.Swap swap && swap.sameDefinition());
    return swap(transaction, job, before)
        .thenCompose(
            step -> {
              long id = step.schema().tableId();

              if (job.change() instanceof SchemaChange.Swap swap && swap.isRestore()) {
                return identities(before).equals(identities(step.schema()))
                    ? carryIdentityCounter(transaction, before, id).thenApply(carried -> step)
                    : CompletableFuture.completedFuture(step);
              }
              return StreamMarkers.move(transaction, before.tableId(), id, keepsSchema)
                  .thenCompose(
                      moved ->
                          keepsSchema && !restartsCounter(job, before)
                              ? carryIdentityCounter(transaction, before, id)
                              : CompletableFuture.completedFuture(0L))
                  .thenApply(moved -> step);
            });
  }

  private static boolean restartsCounter(Job job, TableSchema table) {
    return job.change() instanceof SchemaChange.Truncate
        && table.properties().containsKey(AutoId.FIRST_NUMBER);
  }

  private static TableSchema truncated(Job job, TableSchema before, long id) {
    return restartsCounter(job, before)
        ? SchemaStep.replaced(before, SchemaStep.restarted(before), id)
        : SchemaStep.truncated(before, id);
  }

  private static List<Column> identities(TableSchema table) {
    return table.columns().stream().filter(column -> table.identityOf(column).isPresent()).toList();
  }

  /** Continues the identity values under the new table id, so that none is generated twice. */
  private static CompletableFuture<Long> carryIdentityCounter(
      OptimisticTransaction transaction, TableSchema before, long newId) {
    if (identities(before).isEmpty()) {
      return CompletableFuture.completedFuture(0L);
    }
    return MetaCounter.last(transaction, MetaKeys.rowIds(before.tableId()))
        .thenCompose(last -> MetaCounter.skip(transaction, MetaKeys.rowIds(newId), last));
  }

  private CompletableFuture<JobStep> swap(
      OptimisticTransaction transaction, Job job, TableSchema before) {
    if (!(job.change() instanceof SchemaChange.Swap swap)) {
      return DelegatedCalls.takeTableId(transactions, before.tableName())
          .thenApply(
              id ->
                  JobStep.swapped(
                      job,
                      job.change() instanceof SchemaChange.Replace replace
                          ? SchemaStep.replaced(before, replace.definition(), id)
                          : truncated(job, before, id)));
    }
    if (!swap.onlyIfEmpty()) {
      return take(transaction, job, before, swap);
    }
    KeyRange rows = TableKeys.tableRange(before.tableId());
    return transaction
        .scan(rows.start(), rows.end(), 1)
        .thenCompose(
            page ->
                page.pairs().isEmpty()
                    ? take(transaction, job, before, swap)
                    : CompletableFuture.failedFuture(
                        SchemaChangeException.of("the table is no longer empty")));
  }

  private static CompletableFuture<JobStep> take(
      OptimisticTransaction transaction, Job job, TableSchema before, SchemaChange.Swap swap) {
    TableSchema after = SchemaStep.replaced(before, swap.staged(), swap.staged().tableId());
    // A user that is restricted by grants may have recorded the job, and published the rows since.
    return CatalogNames.schemas(transaction, table -> table.tableId() == after.tableId())
        .thenCompose(
            published ->
                published.isEmpty()
                    ? DeleteRangeTasks.withdraw(transaction, swap.reclaim())
                    : CompletableFuture.completedFuture(false))
        .thenApply(
            intact -> {
              if (!intact) {
                throw SchemaChangeException.of("the staged rows expired and are being reclaimed");
              }
              return JobStep.swapped(job, after);
            });
  }
}
