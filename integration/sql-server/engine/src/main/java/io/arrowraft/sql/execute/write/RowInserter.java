package io.arrowraft.sql.execute.write;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.rows.KeyedRow;
import io.arrowraft.rows.TableWriteBatch;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.plan.WritePlan.OnDuplicate;
import io.arrowraft.sql.result.UpdateResult;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.table.ColumnValue;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Inserts the rows of one statement in order, and resolves duplicates as the statement specifies.
 * It counts rows as MySQL does.
 */
final class RowInserter {
  /**
   * Limits the attempts to generate new keys for a batch after explicit values have taken its
   * generated ones.
   */
  private static final int RENUMBERINGS_MAX = 16;

  /** The assignments of {@code ON DUPLICATE KEY UPDATE}. */
  interface Upsert {
    /**
     * Updates an existing row, and returns whether it changed.
     *
     * @param index the position of the proposed row among those since the last flush
     */
    boolean update(KeyedRow existing, KeyedRow proposed, int index);
  }

  private final StatementContext context;
  private final StatementWriter writer;
  private final TableWriteBatch batch;
  private final TableSchema table;
  private final OnDuplicate onDuplicate;
  private final Upsert upsert;

  /** The position of the first identity column, or -1. */
  private final int identity;

  private final List<Object[]> drafts = new ArrayList<>();
  private long rowsFlushed;
  private long affected;
  private long matched;
  private long generatedKey;
  private long lastKey;

  /** Creates an inserter. {@code upsert} is null unless duplicates are updated. */
  RowInserter(
      StatementContext context, StatementWriter writer, OnDuplicate onDuplicate, Upsert upsert) {
    this.context = context;
    this.writer = writer;
    this.batch = writer.batch();
    this.table = writer.schema();
    this.onDuplicate = onDuplicate;
    this.upsert = upsert;
    this.identity = identityPosition(table);
  }

  private static int identityPosition(TableSchema table) {
    for (int i = 0; i < table.columns().size(); i++) {
      if (table.identityOf(table.columns().get(i)).isPresent()) {
        return i;
      }
    }
    return -1;
  }

  /** Returns the position of the column whose generated values are reported, or -1. */
  int identity() {
    return identity;
  }

  /**
   * Returns whether the identity column is the only unique key, and all rows or none generate it.
   */
  boolean conflictsOnlyOnIdentity() {
    return table.primaryKeyColumns().equals(List.of(table.columns().get(identity)))
        && table.indexes().stream().noneMatch(IndexSchema::unique)
        && drafts.stream().map(draft -> draft[identity] == null).distinct().count() == 1;
  }

  int buffered() {
    return drafts.size();
  }

  /** Returns the number of the row that is added next, from 1. */
  long nextNumber() {
    return rowsFlushed + drafts.size() + 1;
  }

  /** Validates and buffers a row, which has {@link ColumnValue#DEFAULT} for omitted columns. */
  void add(Object[] values) {
    context.checkCancelled();
    QueryValues.requireDefaults(table, values);

    drafts.add(batch.draft(values));
  }

  /** Writes the buffered rows. Their generated keys are consecutive. */
  void flush() {
    flushIf(lockedKeys -> true);
  }

  /**
   * Like {@link #flush}, but writes nothing and returns false if {@code proceed} rejects the locked
   * unique keys of the rows. It is not called if duplicates are errors.
   */
  boolean flushIf(Predicate<List<Bytes>> proceed) {
    for (int attempt = 1; !drafts.isEmpty(); attempt++) {
      long[] numbers = context.await(batch.numbers(drafts));
      List<KeyedRow> rows = new ArrayList<>(numbers.length);
      for (int i = 0; i < numbers.length; i++) {
        try {
          Object[] draft = drafts.get(i);
          long number = numbers[i];
          // A row that IGNORE skips is null, and has no keys.
          rows.add(writer.checked(() -> batch.complete(draft, number)).orElse(null));
        } catch (InvalidRequestException invalid) {
          throw WriteErrors.atRow(rowsFlushed + i + 1, invalid);
        }
      }
      int collided;
      if (onDuplicate == OnDuplicate.FAIL) {
        collided = insertAll(rows);
      } else {
        List<List<Bytes>> keys =
            rows.stream()
                .map(row -> row == null ? List.<Bytes>of() : batch.uniqueKeys(row))
                .toList();
        List<Bytes> all = keys.stream().flatMap(List::stream).toList();
        writer.lock(all);
        if (!proceed.test(all)) {
          return false;
        }
        collided = resolveAll(rows, keys);
      }
      if (collided < 0) {
        rowsFlushed += drafts.size();
        drafts.clear();
      } else if (attempt < RENUMBERINGS_MAX) {
        batch.abandonNumbers(numbers[collided]);
      } else {
        throw SqlError.DUPLICATE_KEY.exception(
            "Each of %d attempts to generate keys for table %s produced a key that exists. Retry the statement.",
            attempt, table.tableName());
      }
    }
    return true;
  }

  UpdateResult result() {
    return new UpdateResult(
        affected, matched, generatedKey, generatedKey != 0 ? generatedKey : lastKey);
  }

  /**
   * Returns whether a unique key of a row contains a generated value. Such a key can exist only if
   * another client wrote an explicit value from the range that this server had already reserved.
   */
  private boolean isGenerated(int row, Bytes uniqueKey) {
    return identity >= 0 && drafts.get(row)[identity] == null && batch.includesIdentity(uniqueKey);
  }

  /** Returns -1, or the index of a row whose generated key exists; then nothing was written. */
  private int insertAll(List<KeyedRow> rows) {
    for (int i = 0; i < rows.size(); i++) {
      writer.insert(rows.get(i), rowsFlushed + i + 1);
    }
    try {
      writer.flush();
    } catch (SqlException failure) {
      if (failure.getCause() instanceof InvalidRequestException rejected
          && rejected.code() == ErrorCode.KEY_EXISTS
          && rejected.key().isPresent()) {
        Bytes key = rejected.key().get();
        for (int i = 0; i < rows.size(); i++) {
          if (batch.uniqueKeys(rows.get(i)).contains(key) && isGenerated(i, key)) {
            return i;
          }
        }
      }
      throw failure;
    }
    for (int i = 0; i < rows.size(); i++) {
      countInsert(rows.get(i), i);
    }
    return -1;
  }

  /** Like {@link #insertAll}, for rows whose unique keys are locked, but handles duplicates. */
  private int resolveAll(List<KeyedRow> rows, List<List<Bytes>> keys) {
    for (int i = 0; i < rows.size(); i++) {
      for (Bytes key : keys.get(i)) {
        if (isGenerated(i, key) && writer.find(key).isPresent()) {
          return i;
        }
      }
    }
    writer.apply(
        0,
        rows.size(),
        i -> {
          if (rows.get(i) != null && resolveDuplicates(rows.get(i), keys.get(i), i)) {
            writer.insert(rows.get(i), rowsFlushed + i + 1);
            writer.report(() -> countInsert(rows.get(i), i));
          }
        });
    return -1;
  }

  /** Returns whether the row must still be inserted. */
  private boolean resolveDuplicates(KeyedRow row, List<Bytes> keys, int index) {
    for (Bytes key : keys) {
      Optional<KeyedRow> existing = writer.find(key);
      if (existing.isEmpty()) {
        continue;
      }
      if (onDuplicate == OnDuplicate.IGNORE) {
        writer.warnOfDuplicate(row, key);
        return false;
      }
      if (onDuplicate == OnDuplicate.UPDATE) {
        boolean changed = upsert.update(existing.get(), row, index);
        writer.report(
            () -> {
              if (changed) {
                recordKey(existing.get());
              }
              affected += changed ? 2 : 0;
              matched += changed ? 2 : 1;
            });
        return false;
      }
      writer.deleteForReplacement(existing.get());
      // MySQL overwrites a row that has only one unique key, and does not count an identical one.
      if (keys.size() > 1 || !RowUpdater.isSame(existing.get(), row)) {
        affected++;
        matched++;
      }
    }
    return true;
  }

  private void recordKey(KeyedRow row) {
    if (identity >= 0 && row.values()[identity] instanceof Number key) {
      lastKey = key.longValue();
    }
  }

  private void countInsert(KeyedRow row, int index) {
    recordKey(row);
    affected++;
    matched++;
    if (generatedKey == 0 && identity >= 0 && drafts.get(index)[identity] == null) {
      generatedKey = ((Number) row.values()[identity]).longValue();
    }
  }
}
