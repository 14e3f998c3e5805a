package io.arrowraft.spark.catalog;

import io.arrowraft.spark.planner.options.TikvReadOptions;
import java.util.Set;
import org.apache.spark.sql.connector.catalog.Column;
import org.apache.spark.sql.connector.catalog.SupportsWrite;
import org.apache.spark.sql.connector.catalog.TableCapability;
import org.apache.spark.sql.connector.write.LogicalWriteInfo;
import org.apache.spark.sql.connector.write.WriteBuilder;

/**
 * Placeholder for a table in Spark's session catalog that cannot be loaded because it was dropped
 * or the cluster is unreachable. The alias can still be dropped; any other operation throws the
 * original failure.
 */
public final class UnloadableTable implements SupportsWrite {
  private final RuntimeException failure;

  public UnloadableTable(RuntimeException failure) {
    this.failure = failure;
  }

  @Override
  public String name() {
    return TikvReadOptions.FORMAT;
  }

  @Override
  public Column[] columns() {
    throw failure;
  }

  @Override
  public Set<TableCapability> capabilities() {
    throw failure;
  }

  @Override
  public WriteBuilder newWriteBuilder(LogicalWriteInfo info) {
    throw failure;
  }
}
