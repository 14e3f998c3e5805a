package io.arrowraft.spark.catalog.procedure;

import io.arrowraft.spark.catalog.TikvTable;
import io.arrowraft.spark.planner.error.TikvException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.connector.catalog.procedures.BoundProcedure;
import org.apache.spark.sql.connector.catalog.procedures.ProcedureParameter;
import org.apache.spark.sql.connector.catalog.procedures.UnboundProcedure;
import org.apache.spark.sql.connector.read.LocalScan;
import org.apache.spark.sql.connector.read.Scan;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;

/**
 * The stored procedure that builds a table's column chunks and waits for them.
 *
 * <pre>
 * CALL tikv.system.warm('shop.orders', columns =&gt; 'price,quantity')
 * </pre>
 *
 * @param tables looks up a table by name
 */
record WarmProcedure(Function<String, TikvTable> tables)
    implements UnboundProcedure, BoundProcedure {

  @Override
  public String name() {
    return "warm";
  }

  @Override
  public String description() {
    return "Builds the column chunks of a table and waits for them.";
  }

  @Override
  public ProcedureParameter[] parameters() {
    return new ProcedureParameter[] {
      ProcedureParameter.in("table", DataTypes.StringType).comment("namespace.name").build(),
      ProcedureParameter.in("columns", DataTypes.StringType)
          .comment("Comma-separated column names, or * for all columns")
          .defaultValue("'*'")
          .build(),
      ProcedureParameter.in("timeout_seconds", DataTypes.IntegerType)
          .comment("How long to wait for the chunks")
          .defaultValue(Long.toString(ChunkWarmUp.TIMEOUT_DEFAULT.toSeconds()))
          .build()
    };
  }

  @Override
  public boolean isDeterministic() {
    return false;
  }

  @Override
  public BoundProcedure bind(StructType arguments) {
    return this;
  }

  @Override
  public Iterator<Scan> call(InternalRow arguments) {
    if (arguments.anyNull()) {
      throw TikvException.of(
          TikvException.Code.INVALID_REQUEST, "The arguments of procedure warm must not be NULL.");
    }
    int seconds = arguments.getInt(2);
    if (seconds < 1) {
      throw TikvException.of(
          TikvException.Code.INVALID_REQUEST,
          "The argument 'timeout_seconds' must be at least 1, not " + seconds + ".");
    }
    TikvTable table = tables.apply(arguments.getString(0));
    ChunkWarmUp.Result result =
        new ChunkWarmUp(table.cluster(), table.tableSchema(), arguments.getString(1))
            .run(Duration.ofSeconds(seconds));
    return List.<Scan>of(new Report(result)).iterator();
  }

  private record Report(ChunkWarmUp.Result result) implements LocalScan {
    @Override
    public StructType readSchema() {
      return StructType.fromDDL("regions BIGINT, num_rows BIGINT, rows_in_chunks BIGINT");
    }

    @Override
    public InternalRow[] rows() {
      return new InternalRow[] {
        new GenericInternalRow(new Object[] {result.regions(), result.rows(), result.chunkRows()})
      };
    }
  }
}
