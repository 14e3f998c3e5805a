package io.arrowraft.tpch;

import io.trino.tpch.TpchTable;
import java.nio.file.Path;
import java.util.Iterator;
import org.apache.spark.api.java.function.FlatMapFunction;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.encoders.RowEncoder;
import org.apache.spark.sql.types.StructType;

/**
 * Writes and reads TPC-H tables as Parquet. The rows come directly from the generator, and serve as
 * the reference for query results.
 */
public final class TpchParquet {
  /** The number of generator parts per table. Each part is written to one file. */
  private static final int PARTS = 4;

  private TpchParquet() {}

  /** Writes one table below {@code directory}. */
  public static void write(SparkSession spark, TpchTable<?> table, double scale, Path directory) {
    String name = TpchTables.name(table);
    // The generator cannot split the two smallest tables into parts.
    int parts = table == TpchTable.REGION || table == TpchTable.NATION ? 1 : PARTS;
    spark
        .range(0, parts, 1, parts)
        .flatMap(
            new GeneratePart(name, scale, parts),
            RowEncoder.encoderFor(schemaOf(table), /* lenient= */ true))
        .write()
        .mode("overwrite")
        .parquet(directory.resolve(name).toString());
  }

  /** Reads a table that {@link #write} wrote under {@code directory}. */
  public static Dataset<Row> read(SparkSession spark, TpchTable<?> table, Path directory) {
    return spark
        .read()
        .schema(schemaOf(table))
        .parquet(directory.resolve(TpchTables.name(table)).toString());
  }

  private static StructType schemaOf(TpchTable<?> table) {
    return StructType.fromDDL(TpchTables.columnsInSql(table, "STRING"));
  }

  /** Generates the rows of one part in a Spark task. */
  private record GeneratePart(String table, double scale, int parts)
      implements FlatMapFunction<Long, Row> {
    @Override
    public Iterator<Row> call(Long part) {
      return TpchTables.rows(TpchTable.getTable(table), scale, (int) (part + 1), parts)
          .map(RowFactory::create)
          .iterator();
    }
  }
}
