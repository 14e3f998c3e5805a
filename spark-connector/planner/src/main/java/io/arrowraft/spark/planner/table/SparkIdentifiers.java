package io.arrowraft.spark.planner.table;

import io.arrowraft.table.TableName;
import org.apache.spark.sql.connector.catalog.Identifier;

/** Converts the names of stored tables and views for Spark. */
public final class SparkIdentifiers {
  private SparkIdentifiers() {}

  /** Returns the identifier of a stored name. */
  public static Identifier of(TableName name) {
    return Identifier.of(new String[] {name.namespace()}, name.name());
  }
}
