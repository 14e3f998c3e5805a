package io.arrowraft.spark.keyvalue;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.spark.cluster.KeyValueSource;
import io.arrowraft.spark.planner.cluster.QueryTimestamp;
import io.arrowraft.spark.planner.cluster.SnapshotRead;
import io.arrowraft.spark.planner.columnar.ReadTask;
import io.arrowraft.spark.planner.options.TikvReadOptions;
import io.arrowraft.spark.planner.scan.TikvInputPartition;
import io.arrowraft.spark.planner.scan.TimestampedScan;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.sql.connector.read.Batch;
import org.apache.spark.sql.connector.read.InputPartition;
import org.apache.spark.sql.connector.read.PartitionReaderFactory;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;

/**
 * A scan of raw or transactional key-value pairs.
 *
 * @param ranges sorted and disjoint
 */
public record KeyValueScan(
    KeyValueSource pairs,
    List<KeyRange> ranges,
    StructType readSchema,
    QueryTimestamp timestamp,
    TikvReadOptions options)
    implements TimestampedScan, Batch {
  static final String KEY = "key";
  static final String VALUE = "value";

  public static final StructType COLUMNS =
      new StructType()
          .add(KEY, DataTypes.BinaryType, false)
          .add(VALUE, DataTypes.BinaryType, false);

  private static final int RANGES_SHOWN = 4;

  @Override
  public Batch toBatch() {
    return this;
  }

  @Override
  public ColumnarSupportMode columnarSupportMode() {
    return ColumnarSupportMode.UNSUPPORTED;
  }

  @Override
  public InputPartition[] planInputPartitions() {
    SnapshotRead read = new SnapshotRead(timestamp.cluster(), timestamp, options.hold());
    if (pairs.space() == KeySpace.TRANSACTIONAL) {
      read.protect();
    }
    return regions().stream()
        .map(region -> KeyPredicates.intersection(List.of(region), ranges))
        .filter(own -> !own.isEmpty())
        .map(
            own ->
                new TikvInputPartition(
                    ReadTask.of(new byte[0], own, timestamp.value()), List.of(), read))
        .toArray(InputPartition[]::new);
  }

  private List<KeyRange> regions() {
    if (ranges.isEmpty()) {
      return List.of();
    }
    List<KeyRange> regions = new ArrayList<>();
    Bytes start = Bytes.EMPTY;
    for (Bytes next :
        pairs.regionStarts(ranges.get(0).start(), ranges.get(ranges.size() - 1).end())) {
      if (next.compareTo(start) > 0) {
        regions.add(new KeyRange(start, next));
        start = next;
      }
    }
    regions.add(new KeyRange(start, Bytes.EMPTY));
    return regions;
  }

  @Override
  public PartitionReaderFactory createReaderFactory() {
    return new KeyValueReader.Factory(pairs, List.of(readSchema.fieldNames()), options.batchRows());
  }

  @Override
  public String description() {
    return "tikv ranges="
        + ranges.stream()
            .limit(RANGES_SHOWN)
            .map(range -> range.start() + ".." + range.end())
            .toList()
        + (ranges.size() > RANGES_SHOWN ? " of " + ranges.size() : "")
        + (pairs.space() == KeySpace.RAW
            ? ""
            : ", read timestamp=" + Timestamps.describe(timestamp.value()));
  }
}
