package io.arrowraft.spark.planner.ddl;

import io.arrowraft.spark.planner.types.SparkTypes;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.sql.connector.catalog.TableChange;
import org.apache.spark.sql.types.StructType;

/**
 * Reduces the changes with which a declarative pipeline restates a table to those that change it.
 * On each run, Spark declares every inferred column nullable, and replaces the whole type of a
 * nested column. Before 4.3, it also sets all table properties again.
 */
final class RestatedDefinition {
  private static final String PIPELINES = "org.apache.spark.sql.pipelines.";

  private RestatedDefinition() {}

  static List<TableChange> essential(TableSchema table, TableChange... changes) {
    List<TableChange> essential = new ArrayList<>();
    for (TableChange change : changes) {
      if (change instanceof TableChange.UpdateColumnType update
          && update.fieldNames().length == 1
          && SparkTypes.fromSpark(update.newDataType()).filter(DataType::isNested).isPresent()) {
        StructType column = new StructType().add(update.fieldNames()[0], update.newDataType());
        essential.addAll(List.of(SchemaMerge.changes(table, column)));
      } else if (!isCurrent(table, change)
          && !(isNullabilityOfKey(table, change) && isCalledByPipeline())) {
        essential.add(change);
      }
    }
    return essential;
  }

  /** Since Spark 4.3, only the caller distinguishes these changes from {@code DROP NOT NULL}. */
  private static boolean isCalledByPipeline() {
    return StackWalker.getInstance()
        .walk(frames -> frames.anyMatch(frame -> frame.getClassName().startsWith(PIPELINES)));
  }

  private static boolean isCurrent(TableSchema table, TableChange change) {
    return change instanceof TableChange.SetProperty set
        && TableProperties.isDerived(set.property())
        && TableProperties.hasValue(table, set.property(), set.value());
  }

  private static boolean isNullabilityOfKey(TableSchema table, TableChange change) {
    return change instanceof TableChange.UpdateColumnNullability update
        && update.fieldNames().length == 1
        && table
            .column(update.fieldNames()[0])
            .filter(table.primaryKeyColumns()::contains)
            .isPresent();
  }
}
