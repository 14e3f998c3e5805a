package io.arrowraft.spark.extensions.workarounds;

import java.util.Set;
import org.apache.spark.sql.connector.catalog.SupportsRead;
import org.apache.spark.sql.connector.catalog.SupportsRowLevelOperations;
import org.apache.spark.sql.connector.catalog.SupportsWrite;
import org.apache.spark.sql.connector.catalog.TableCapability;
import org.apache.spark.sql.connector.catalog.TruncatableTable;
import org.apache.spark.sql.connector.expressions.Expressions;
import org.apache.spark.sql.connector.expressions.NamedReference;
import org.apache.spark.sql.connector.expressions.aggregate.Aggregation;
import org.apache.spark.sql.connector.expressions.filter.Predicate;
import org.apache.spark.sql.connector.read.Batch;
import org.apache.spark.sql.connector.read.InputPartition;
import org.apache.spark.sql.connector.read.PartitionReaderFactory;
import org.apache.spark.sql.connector.read.Scan;
import org.apache.spark.sql.connector.read.ScanBuilder;
import org.apache.spark.sql.connector.read.SupportsPushDownAggregates;
import org.apache.spark.sql.connector.read.SupportsRuntimeV2Filtering;
import org.apache.spark.sql.connector.write.DeltaWrite;
import org.apache.spark.sql.connector.write.DeltaWriteBuilder;
import org.apache.spark.sql.connector.write.LogicalWriteInfo;
import org.apache.spark.sql.connector.write.RowLevelOperationBuilder;
import org.apache.spark.sql.connector.write.RowLevelOperationInfo;
import org.apache.spark.sql.connector.write.SupportsDelta;
import org.apache.spark.sql.connector.write.WriteBuilder;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * An empty table {@code (id BIGINT NOT NULL, name STRING)} with the DataSource V2 interfaces that
 * expose Spark's bugs. Scans can be run; writes can only be planned.
 */
record PlainTable(String name)
    implements SupportsRead, SupportsWrite, SupportsRowLevelOperations, TruncatableTable {
  private static final StructType SCHEMA = StructType.fromDDL("id BIGINT NOT NULL, name STRING");

  @Override
  @SuppressWarnings("deprecation") // Spark derives the columns from schema()
  public StructType schema() {
    return SCHEMA;
  }

  @Override
  public Set<TableCapability> capabilities() {
    return Set.of(TableCapability.BATCH_READ, TableCapability.BATCH_WRITE);
  }

  @Override
  public boolean truncateTable() {
    return true;
  }

  @Override
  public ScanBuilder newScanBuilder(CaseInsensitiveStringMap options) {
    return new EmptyScan();
  }

  @Override
  public WriteBuilder newWriteBuilder(LogicalWriteInfo info) {
    return new PlannedWrite();
  }

  @Override
  public RowLevelOperationBuilder newRowLevelOperationBuilder(RowLevelOperationInfo info) {
    return () -> new DeltaOperation(info.command());
  }

  private static NamedReference[] idColumn() {
    return new NamedReference[] {Expressions.column("id")};
  }

  private record DeltaOperation(Command command) implements SupportsDelta {
    @Override
    public ScanBuilder newScanBuilder(CaseInsensitiveStringMap options) {
      return new EmptyScan();
    }

    @Override
    public DeltaWriteBuilder newWriteBuilder(LogicalWriteInfo info) {
      return new PlannedWrite();
    }

    @Override
    public NamedReference[] rowId() {
      return idColumn();
    }
  }

  private static final class PlannedWrite implements DeltaWriteBuilder, DeltaWrite {
    @Override
    public DeltaWrite build() {
      return this;
    }
  }

  /**
   * An empty scan that accepts runtime filters on {@code id} and a single ungrouped aggregate of
   * type BIGINT.
   */
  private static final class EmptyScan
      implements SupportsPushDownAggregates, SupportsRuntimeV2Filtering, Batch {
    private StructType schema = SCHEMA;

    @Override
    public boolean pushAggregation(Aggregation aggregation) {
      if (aggregation.groupByExpressions().length > 0) {
        return false;
      }
      schema = StructType.fromDDL("result BIGINT NOT NULL");
      return true;
    }

    @Override
    public Scan build() {
      return this;
    }

    @Override
    public StructType readSchema() {
      return schema;
    }

    @Override
    public NamedReference[] filterAttributes() {
      return idColumn();
    }

    @Override
    public void filter(Predicate[] predicates) {
      // There are no rows to filter.
    }

    @Override
    public Batch toBatch() {
      return this;
    }

    @Override
    public InputPartition[] planInputPartitions() {
      return new InputPartition[0];
    }

    @Override
    public PartitionReaderFactory createReaderFactory() {
      return partition -> {
        throw new IllegalStateException("an empty scan has no partitions");
      };
    }
  }
}
