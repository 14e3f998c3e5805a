package io.arrowraft.spark.keyvalue;

import io.arrowraft.client.data.KeyValue;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.keyvalue.ScanPage;
import io.arrowraft.kv.keyvalue.ScanRange;
import io.arrowraft.spark.cluster.KeyValueSource;
import io.arrowraft.spark.planner.columnar.ReadTask;
import io.arrowraft.spark.planner.scan.TikvInputPartition;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.connector.read.InputPartition;
import org.apache.spark.sql.connector.read.PartitionReader;
import org.apache.spark.sql.connector.read.PartitionReaderFactory;

/** Reads a task's key-value pairs, fetching one page at a time. */
final class KeyValueReader implements PartitionReader<InternalRow> {
  /** Creates the readers of a scan. Serialized and sent to executors. */
  record Factory(KeyValueSource pairs, List<String> columns, int pageRows)
      implements PartitionReaderFactory {
    @Override
    public PartitionReader<InternalRow> createReader(InputPartition partition) {
      return new KeyValueReader(this, ((TikvInputPartition) partition).task());
    }
  }

  private final Factory scan;
  private final long timestamp;
  private final Deque<ScanRange> remaining = new ArrayDeque<>();
  private Iterator<KeyValue> page = Collections.emptyIterator();
  private KeyValue pair;

  private KeyValueReader(Factory scan, ReadTask task) {
    this.scan = scan;
    this.timestamp = task.timestamp();
    for (KeyRange keys : task.keyRanges()) {
      ScanRange range = ScanRange.of(keys.start(), keys.end());
      remaining.add(scan.columns().contains(KeyValueScan.VALUE) ? range : range.withoutValues());
    }
  }

  @Override
  public boolean next() {
    while (!page.hasNext() && !remaining.isEmpty()) {
      ScanRange range = remaining.remove();
      ScanPage read = scan.pairs().scan(range, timestamp, scan.pageRows());
      read.continuation().map(range::continuedAt).ifPresent(remaining::addFirst);
      page = read.pairs().iterator();
    }
    pair = page.hasNext() ? page.next() : null;
    return pair != null;
  }

  @Override
  public InternalRow get() {
    Object[] values = new Object[scan.columns().size()];
    Arrays.setAll(
        values,
        i ->
            (scan.columns().get(i).equals(KeyValueScan.KEY) ? pair.key() : pair.value())
                .unsafeArray());
    return new GenericInternalRow(values);
  }

  @Override
  public void close() {
    remaining.clear();
  }
}
