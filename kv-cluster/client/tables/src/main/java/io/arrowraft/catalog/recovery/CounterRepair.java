package io.arrowraft.catalog.recovery;

import io.arrowraft.catalog.change.TableRecords;
import io.arrowraft.catalog.lease.SchemaLease;
import io.arrowraft.catalog.name.NameMatching;
import io.arrowraft.catalog.record.MetaCounter;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.catalog.record.SchemaRecords;
import io.arrowraft.client.data.KeyValue;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.keyvalue.ScanPage;
import io.arrowraft.kv.keyvalue.ScanRange;
import io.arrowraft.kv.txn.Transactions;
import io.arrowraft.rows.IdentityColumns;
import io.arrowraft.rows.RowCodec;
import io.arrowraft.rows.RowIds;
import io.arrowraft.rows.TableView;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.change.SchemaStep;
import io.arrowraft.table.row.TableKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Advances the catalog's counters past the ids that they issued in writes that an unsafe recovery
 * has lost. {@link MetaCounter} allocates nothing until the repair has finished. It can be repeated
 * after an interruption.
 *
 * <p>A counter of internal ids jumps to a value derived from the time of the recovery, which grows
 * faster than any counter. The values of identity columns are visible to users and may have a small
 * type, so their counter continues after the highest stored value. That value is read only after a
 * change of the schema version has made the clients discard their batches ({@link RowIds}).
 */
public final class CounterRepair {
  /** Skips the values of rows that were lost or deleted, which applications may remember. */
  private static final long MARGIN = 1_000_000;

  /** The margin is reduced until it uses at most this fraction of a column's remaining values. */
  private static final long MARGINS_LEFT_MIN = 100;

  /** Schemas count seconds from 2020, because a column id must fit into 31 bits. */
  private static final long SCHEMA_EPOCH_SECONDS = 1_577_836_800;

  private static final int PAGE_KEYS = 4_096;

  private final Transactions transactions;
  private final TableRecords records;
  private final Waiter waiter;

  /** Blocks until a request has completed, and returns its result. */
  public interface Waiter {
    <T> T await(CompletableFuture<T> request);
  }

  public CounterRepair(Transactions transactions, TableRecords records, Waiter waiter) {
    this.records = records.includingReplicas();
    this.transactions = transactions;
    this.waiter = waiter;
  }

  /**
   * Repairs the counters, and returns false if that was not necessary. Blocks the calling thread.
   *
   * @param scanning receives each table before its rows are read
   */
  public boolean run(Consumer<TableSchema> scanning) {
    Timestamp recovery = waiter.await(transactions.lastRecovery(MetaKeys.issuedIds()));
    if (recovery.value() == 0 || last(MetaKeys.repairedRecovery()) >= recovery.value()) {
      return false;
    }
    advance(MetaKeys.tableIds(), MetaCounter.TIDB_IDS_MAX + recovery.physicalMillis());

    advance(MetaKeys.usersVersion(), recovery.physicalMillis());
    // One snapshot, so that a table is not missed if it is being renamed.
    Timestamp snapshot = now();
    List<TableSchema> tables = new ArrayList<>();
    scan(
        ScanRange.of(MetaKeys.tables(), MetaKeys.endOf(MetaKeys.tables())),
        () -> snapshot,
        pair -> tables.add(SchemaRecords.decode(MetaKeys.tableOf(pair.key()), pair.value())));
    tables.forEach(table -> skipSchemaIds(table, recovery));
    Timestamp leaseEnd = SchemaLease.endOf(now());
    for (TableSchema table : tables) {
      TableView view = new TableView(table);
      if (!view.identities().isEmpty()) {
        scanning.accept(table);
        // Afterwards, no transaction can commit a value from an earlier batch.
        waiter.await(transactions.after(leaseEnd));
        waiter.await(transactions.resolveLocks(view.range().start(), view.range().end(), leaseEnd));
        advance(MetaKeys.rowIds(table.tableId()), lastIdentityNumber(view));
      } else if (view.hasHiddenRowId()) {
        advance(MetaKeys.rowIds(table.tableId()), recovery.value());
      }
    }
    advance(MetaKeys.repairedRecovery(), recovery.value());
    return true;
  }

  /** Rows may have values of columns, and entries of indexes, whose addition was lost. */
  public static TableSchema withoutLostIds(TableSchema table, Timestamp recovery) {
    return SchemaStep.skippingIds(
        table, Math.max(MARGIN, recovery.physicalMillis() / 1000 - SCHEMA_EPOCH_SECONDS));
  }

  private void skipSchemaIds(TableSchema table, Timestamp recovery) {
    waiter.await(
        transactions.retrying(
            transaction ->
                SchemaRecords.find(transaction, table.tableName())
                    .thenCompose(
                        found ->
                            records.write(
                                transaction,
                                found.stream()
                                    .map(
                                        current ->
                                            TableRecords.Change.update(
                                                current, withoutLostIds(current, recovery)))
                                    .toList(),
                                NameMatching.EXACT))));
  }

  private long lastIdentityNumber(TableView view) {
    IdentityColumns identities = view.identities();
    RowCodec codec = view.codec();
    long[] used = {last(MetaKeys.rowIds(view.schema().tableId()))};
    // Each page is read at a new timestamp, so that a long scan needs no service safe point.
    scan(
        view.range(),
        this::now,
        row -> {
          long rowId = view.hasHiddenRowId() ? TableKeys.rowIdOf(row.key().unsafeArray()) : 0;
          long number = identities.numberOf(codec.decodeValues(row.key(), row.value()));
          used[0] = Math.max(used[0], Math.max(rowId, number));
        });
    long margin = Math.min(MARGIN, (Long.MAX_VALUE - used[0]) / MARGINS_LEFT_MIN);
    while (margin > 0 && !identities.canGenerate(used[0] + margin * MARGINS_LEFT_MIN)) {
      margin /= 2;
    }
    return used[0] + margin;
  }

  private void scan(ScanRange range, Supplier<Timestamp> at, Consumer<KeyValue> action) {
    Optional<ScanRange> rest = Optional.of(range);
    while (rest.isPresent()) {
      ScanPage page = waiter.await(transactions.snapshotAt(at.get()).scan(rest.get(), PAGE_KEYS));
      page.pairs().forEach(action);
      rest = page.continuation().map(range::continuedAt);
    }
  }

  private long last(Bytes counter) {
    return waiter.await(MetaCounter.last(transactions.snapshotAt(now()), counter));
  }

  private void advance(Bytes counter, long used) {
    waiter.await(
        transactions.retrying(transaction -> MetaCounter.skip(transaction, counter, used)));
  }

  private Timestamp now() {
    return waiter.await(transactions.timestamp());
  }
}
