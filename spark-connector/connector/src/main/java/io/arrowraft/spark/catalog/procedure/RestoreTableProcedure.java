package io.arrowraft.spark.catalog.procedure;

import io.arrowraft.spark.cluster.TikvCluster;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.table.TableName;
import io.arrowraft.table.error.SchemaException;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.connector.catalog.procedures.BoundProcedure;
import org.apache.spark.sql.connector.catalog.procedures.ProcedureParameter;
import org.apache.spark.sql.connector.catalog.procedures.UnboundProcedure;
import org.apache.spark.sql.connector.read.LocalScan;
import org.apache.spark.sql.connector.read.Scan;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.unsafe.types.UTF8String;

/**
 * The stored procedure that returns a table to its state at a past timestamp.
 *
 * <pre>
 * CALL tikv.system.restore_table('shop.orders', TIMESTAMP '2026-12-24 10:31:00')
 * </pre>
 */
record RestoreTableProcedure(TikvCluster cluster) implements UnboundProcedure, BoundProcedure {
  @Override
  public String name() {
    return "restore_table";
  }

  @Override
  public String description() {
    return "Returns a table to its state at a past timestamp, even if it was dropped.";
  }

  @Override
  public BoundProcedure bind(StructType arguments) {
    return this;
  }

  @Override
  public ProcedureParameter[] parameters() {
    return new ProcedureParameter[] {
      ProcedureParameter.in("table", DataTypes.StringType).comment("namespace.name").build(),
      ProcedureParameter.in("timestamp", DataTypes.TimestampType).build(),
      ProcedureParameter.in("new_name", DataTypes.StringType)
          .comment("An unused namespace.name; empty to replace the table")
          .defaultValue("''")
          .build()
    };
  }

  @Override
  public boolean isDeterministic() {
    return false;
  }

  @Override
  public Iterator<Scan> call(InternalRow arguments) {
    if (arguments.anyNull() || arguments.getLong(1) < 0) {
      throw invalid(
          "The arguments of procedure restore_table must not be NULL, and the timestamp must not"
              + " be before 1970.");
    }
    long millis = arguments.getLong(1) / 1_000;
    TableName table = tableName(arguments.getString(0));
    Optional<TableName> newName =
        Optional.of(arguments.getString(2))
            .filter(text -> !text.isEmpty())
            .map(RestoreTableProcedure::tableName);
    long rows = cluster.catalog().restore(table, cluster.timestampAt(millis), newName);
    return List.<Scan>of(new Outcome(newName.orElse(table), millis * 1_000, rows)).iterator();
  }

  private static TableName tableName(String text) {
    try {
      return TableName.parse(text);
    } catch (SchemaException invalid) {
      throw TikvException.of(
          TikvException.Code.INVALID_REQUEST,
          "Invalid table name '" + text + "'. Use the form namespace.name.",
          invalid);
    }
  }

  private static RuntimeException invalid(String message) {
    return TikvException.of(TikvException.Code.INVALID_REQUEST, message);
  }

  private record Outcome(TableName table, long micros, long count) implements LocalScan {
    @Override
    public StructType readSchema() {
      return StructType.fromDDL("table_name STRING, restored_to TIMESTAMP, num_rows BIGINT");
    }

    @Override
    public InternalRow[] rows() {
      Object[] values = {UTF8String.fromString(table.toString()), micros, count};
      return new InternalRow[] {new GenericInternalRow(values)};
    }
  }
}
