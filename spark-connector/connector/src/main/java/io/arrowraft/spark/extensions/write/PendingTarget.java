package io.arrowraft.spark.extensions.write;

import io.arrowraft.spark.catalog.TikvTable;
import java.util.Set;
import org.apache.spark.sql.connector.catalog.Column;
import org.apache.spark.sql.connector.catalog.Table;
import org.apache.spark.sql.connector.catalog.TableCapability;
import org.apache.spark.sql.connector.expressions.Transform;

/**
 * Stands in for the target of a write during analysis. It has no constraints, so Spark adds no
 * checks on columns that the write may not have.
 *
 * @param defersColumns whether Spark must not match the query's columns to the table's yet
 */
record PendingTarget(TikvTable table, boolean defersColumns) implements Table {
  @Override
  public String name() {
    return table.name();
  }

  @Override
  public Column[] columns() {
    return table.columns();
  }

  @Override
  public Transform[] partitioning() {
    return table.partitioning();
  }

  @Override
  public Set<TableCapability> capabilities() {
    return defersColumns ? Set.of(TableCapability.ACCEPT_ANY_SCHEMA) : Set.of();
  }
}
