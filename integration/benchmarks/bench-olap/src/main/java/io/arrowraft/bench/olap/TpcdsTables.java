package io.arrowraft.bench.olap;

import io.trino.tpcds.Results;
import io.trino.tpcds.Session;
import io.trino.tpcds.Table;
import io.trino.tpcds.column.Column;
import io.trino.tpcds.column.ColumnType;
import java.util.Arrays;
import java.util.Iterator;
import java.util.stream.StreamSupport;
import org.apache.spark.api.java.function.FlatMapFunction;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;

/** Generates the tables of TPC-DS. */
final class TpcdsTables {
  private TpcdsTables() {}

  static Dataset<Row> generate(SparkSession spark, Table table, double scale) {
    return spark
        .range(1, Testbed.THREADS + 1, 1, Testbed.THREADS)
        .flatMap(new GeneratePart(table, scale), spark.implicits().newStringArrayEncoder())
        .selectExpr(
            Arrays.stream(table.getColumns()).map(TpcdsTables::typed).toArray(String[]::new));
  }

  static String primaryKey(Table table) {
    return switch (table) {
      case STORE_SALES -> "ss_item_sk,ss_ticket_number";
      case STORE_RETURNS -> "sr_item_sk,sr_ticket_number";
      case CATALOG_SALES -> "cs_item_sk,cs_order_number";
      case CATALOG_RETURNS -> "cr_item_sk,cr_order_number";
      case WEB_SALES -> "ws_item_sk,ws_order_number";
      case WEB_RETURNS -> "wr_item_sk,wr_order_number";
      case INVENTORY -> "inv_date_sk,inv_item_sk,inv_warehouse_sk";
      default -> table.getColumns()[0].getName();
    };
  }

  private static String typed(Column column) {
    ColumnType type = column.getType();
    String sql =
        switch (type.getBase()) {
          case IDENTIFIER -> "BIGINT";
          case INTEGER, DATE -> type.getBase().name();
          case DECIMAL ->
              "DECIMAL(%s, %s)"
                  .formatted(type.getPrecision().orElseThrow(), type.getScale().orElseThrow());
          case CHAR, VARCHAR, TIME -> "STRING";
        };
    return "CAST(value[%s] AS %s) AS %s".formatted(column.getPosition(), sql, column.getName());
  }

  /** Generates one part of a table in a Spark task. Parts are numbered from 1. */
  private record GeneratePart(Table table, double scale)
      implements FlatMapFunction<Long, String[]> {
    @Override
    public Iterator<String[]> call(Long part) {
      Session session =
          Session.getDefaultSession()
              .withScale(scale)
              .withTable(table)
              .withParallelism(Testbed.THREADS)
              .withChunkNumber(part.intValue());
      return StreamSupport.stream(Results.constructResults(table, session).spliterator(), false)
          .map(rowAndChildren -> rowAndChildren.get(0).toArray(String[]::new))
          .iterator();
    }
  }
}
