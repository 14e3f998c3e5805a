package io.arrowraft.spark.write.transaction;

import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.PartitionKeys;
import io.arrowraft.table.row.RowReader;
import io.arrowraft.table.row.TableKeys;
import java.util.Set;
import java.util.TreeSet;

/**
 * Collects the partitions to which a task writes. They are taken from the encoded rows, because
 * Spark's rows lack the values that the table generates. Confined to the task's thread.
 */
public final class WrittenPartitions {
  /** Limits the memory of the driver and the size of the filter that finds the replaced rows. */
  private static final int PARTITIONS_MAX = 100_000;

  private final TableSchema table;
  private final RowReader reader;
  private final PartitionKeys encoder;
  private final Set<Bytes> keys = new TreeSet<>();

  WrittenPartitions(TableSchema table) {
    this.table = table;
    this.reader = new RowReader(table);
    this.encoder = new PartitionKeys(table);
  }

  void addRowsOf(OptimisticTransaction part) {
    part.forEachBufferedPair(
        (key, value) -> {
          if (TableKeys.isRowKey(table.tableId(), key.unsafeArray())) {
            keys.add(encoder.of(reader.read(key.unsafeArray(), value.unsafeArray())));
          }
        });
    requireWithinLimit(table, keys);
  }

  /** Returns the partitions, encoded by {@link PartitionKeys}. */
  Set<Bytes> keys() {
    return keys;
  }

  /** Fails if an overwrite writes too many partitions. */
  public static void requireWithinLimit(TableSchema table, Set<Bytes> partitions) {
    if (partitions.size() > PARTITIONS_MAX) {
      throw TikvException.of(
          TikvException.Code.UNSUPPORTED,
          "The overwrite writes more than %d partitions of table %s. Nothing was changed. Overwrite the whole table, or use MERGE."
              .formatted(PARTITIONS_MAX, table.tableName()));
    }
  }
}
