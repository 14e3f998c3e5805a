package io.arrowraft.spark.changelog.reader;

import io.arrowraft.keys.Timestamps;
import io.arrowraft.kv.keyvalue.CommittedChange;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.options.ConnectorOption;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeyFormatter;
import java.util.List;
import java.util.Optional;

/**
 * Reduces changes to the inserts that a table stream returns. An update or a delete is an error
 * unless it is to be skipped.
 */
public record InsertedRows(
    ChangePages pages, TableSchema table, boolean skipsUpdates, boolean skipsDeletes)
    implements ChangePages {
  @Override
  public Optional<List<CommittedChange>> next() {
    return pages.next().map(page -> page.stream().filter(this::isReturned).toList());
  }

  private boolean isReturned(CommittedChange change) {
    if (change.previous().isEmpty()) {
      return true;
    }
    boolean isUpdate = change.value().isPresent();
    if (isUpdate ? skipsUpdates : skipsDeletes) {
      return false;
    }
    throw TikvException.of(
        TikvException.Code.INVALID_REQUEST,
        "The stream of table %s supports only inserts, but the row with %s was %s at %s. To skip updates and deletes, restart it with option '%s' = 'true'. To receive them, use readStream.changes(...)."
            .formatted(
                table.tableName(),
                TableKeyFormatter.of(table, change.key().toByteArray()),
                isUpdate ? "updated" : "deleted",
                Timestamps.describe(change.commit().value()),
                ConnectorOption.SKIP_CHANGE_COMMITS));
  }
}
