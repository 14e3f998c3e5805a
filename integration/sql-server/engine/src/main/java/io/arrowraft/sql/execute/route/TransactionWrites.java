package io.arrowraft.sql.execute.route;

import io.arrowraft.coprocessor.engine.memory.MemoryAccount;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.txn.KeyChange;
import io.arrowraft.spark.planner.cluster.UncommittedRows;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeys;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The writes of a transaction that one query on the coprocessor route must see. They are captured
 * while the query is planned, so its scans do not see the later writes of its own statement.
 * Confined to the statement's thread.
 */
final class TransactionWrites {
  /** Limits the size of a request, which lists the ranges between the written keys. */
  private static final long RANGE_BYTES_MAX = 4 << 20;

  private final StatementContext context;
  private final Map<Long, Optional<UncommittedRows>> byTableId = new HashMap<>();
  private long ranges;
  private long rangeBytes;

  TransactionWrites(StatementContext context) {
    this.context = context;
  }

  /** Returns the uncommitted rows of a table, or empty if there are none. */
  Optional<UncommittedRows> of(TableSchema table) {
    return context.hasWritten(table.tableName())
        ? byTableId.computeIfAbsent(table.tableId(), this::capture)
        : Optional.empty();
  }

  private Optional<UncommittedRows> capture(long tableId) {
    KeyRange table = TableKeys.tableRange(tableId);
    List<KeyChange> writes = context.await(context.reader().bufferedWrites(table));
    if (writes.isEmpty()) {
      return Optional.empty();
    }
    UncommittedRows rows =
        new UncommittedRows(
            writes, MemoryAccount.of(context::reserve, context::release), context::checkCancelled);
    for (KeyRange range : rows.storedRanges(List.of(table))) {
      ranges++;
      rangeBytes += range.start().length() + range.end().length();
    }
    return Optional.of(rows);
  }

  /** Returns the number of key ranges into which the captured writes divide their tables. */
  long ranges() {
    return ranges;
  }

  boolean fitInRequest() {
    return rangeBytes <= RANGE_BYTES_MAX;
  }
}
