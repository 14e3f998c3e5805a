package io.arrowraft.spark.planner.ddl;

import io.arrowraft.catalog.view.ViewDefinition;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.StructType;

/** Decodes the schema of a view, which the catalog stores in Spark's JSON format. */
public final class ViewSchema {
  private ViewSchema() {}

  /** Returns the columns that a view had when it was created. */
  public static StructType of(ViewDefinition view) {
    return (StructType) DataType.fromJson(view.columns());
  }
}
