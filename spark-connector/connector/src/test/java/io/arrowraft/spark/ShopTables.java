package io.arrowraft.spark;

import io.arrowraft.table.DataType;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;

/** Small TPC-H-like test tables that include NULLs and values near the limits of their types. */
public final class ShopTables {
  static final TableSchema LINES =
      TableSchema.builder(11, TableName.parse("shop.lines"))
          .required("order_id", DataType.BIGINT)
          .required("line", DataType.INTEGER)
          .column("quantity", DataType.decimal(15, 2))
          .column("price", DataType.decimal(15, 2))
          .column("discount", DataType.decimal(15, 2))
          .column("tax", DataType.decimal(15, 2))
          .column("flag", DataType.STRING)
          .column("shipped", DataType.DATE)
          .column("pieces", DataType.INTEGER)
          .primaryKey("order_id", "line")
          .build();

  static final TableSchema CUSTOMERS =
      TableSchema.builder(12, TableName.parse("shop.customers"))
          .required("id", DataType.BIGINT)
          .column("name", DataType.STRING)
          .primaryKey("id")
          .build();

  /** A table whose values are so large that the sum of a few rows overflows the column type. */
  static final TableSchema LARGE =
      TableSchema.builder(13, TableName.parse("shop.large"))
          .required("id", DataType.BIGINT)
          .column("amount", DataType.decimal(12, 2))
          .column("big", DataType.BIGINT)
          .column("wide", DataType.decimal(38, 0))
          .primaryKey("id")
          .build();

  static final TableSchema COUNTS =
      TableSchema.builder(14, TableName.parse("shop.counts"))
          .required("id", DataType.BIGINT_UNSIGNED)
          .required("part", DataType.INTEGER_UNSIGNED)
          .primaryKey("id", "part")
          .build();

  private ShopTables() {}

  public static void open(FakeTikvCluster cluster) {
    cluster.add(LINES, lines(), 5, 200L << 20);
    cluster.add(CUSTOMERS, customers(), 1, 1L << 20);
    cluster.add(LARGE, large(), 2, 1L << 20);
    cluster.add(COUNTS, counts(), 2, 1L << 20);
  }

  private static List<Object[]> lines() {
    List<Object[]> rows = new ArrayList<>();
    for (int i = 0; i < 400; i++) {
      boolean isNull = i % 17 == 0;
      rows.add(
          new Object[] {
            (long) (i / 4),
            i % 4,
            isNull ? null : BigDecimal.valueOf(100L + i % 50 * 100, 2),
            BigDecimal.valueOf(90_000L + i * 1_731L, 2),
            BigDecimal.valueOf(i % 11, 2),
            BigDecimal.valueOf(i % 9, 2),
            i % 13 == 0 ? null : List.of("A", "N", "R").get(i % 3),
            LocalDate.of(1994, 1, 1).plusDays(i * 3L % 900),
            i % 7 == 0 ? null : i - 200
          });
    }
    return rows;
  }

  private static List<Object[]> customers() {
    List<Object[]> rows = new ArrayList<>();
    for (long i = 0; i < 100; i++) {
      rows.add(new Object[] {i, "customer " + i % 10});
    }
    return rows;
  }

  private static List<Object[]> large() {
    List<Object[]> rows = new ArrayList<>();
    for (long i = 0; i < 20; i++) {
      rows.add(
          new Object[] {
            i,
            new BigDecimal("9999999999.99"),
            i % 2 == 0 ? Long.MAX_VALUE : Long.MIN_VALUE + 1,
            BigDecimal.TEN.pow(38).subtract(BigDecimal.ONE)
          });
    }
    return rows;
  }

  /** Returns rows whose unsigned ids lie on both sides of {@code Long.MAX_VALUE}. */
  private static List<Object[]> counts() {
    List<Object[]> rows = new ArrayList<>();
    for (String id :
        List.of("0", "1", "9223372036854775807", "9223372036854775808", "18446744073709551615")) {
      for (long part : new long[] {0, Integer.MAX_VALUE + 1L}) {
        rows.add(new Object[] {new BigDecimal(id), part});
      }
    }
    return rows;
  }
}
