package io.arrowraft.cli.transfer;

import io.arrowraft.cli.sql.SqlConnection;
import io.arrowraft.cli.sql.SqlFailure;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.arrow.flight.sql.FlightSqlColumnMetadata;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.Schema;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.ArrowUtils;

/** Describes the tables and results of an SQL server with Spark's types. */
final class ServerTables {
  private static final String UNKNOWN_TABLE = "ERROR 1146 ";

  private ServerTables() {}

  /** Returns the query for all rows of {@code TABLE} or {@code NAMESPACE.TABLE}. */
  static String selectAll(String table) {
    return Stream.of(table.split("\\.", 2))
        .map(SqlConnection::quote)
        .collect(Collectors.joining(".", "SELECT * FROM ", ""));
  }

  /** Returns the columns of a table, or empty if it does not exist. */
  static Optional<StructType> columns(SqlConnection connection, String table) {
    try {
      SqlConnection.Result result = connection.execute(selectAll(table) + " LIMIT 0");
      result.read(batch -> {});
      return Optional.of(columns(result.schema()));
    } catch (SqlFailure failure) {
      if (failure.getMessage().startsWith(UNKNOWN_TABLE)) {
        return Optional.empty();
      }
      throw failure;
    }
  }

  /** Returns the columns of a result. The server sends a {@code VARIANT} column as JSON text. */
  static StructType columns(Schema result) {
    StructType columns = new StructType();
    for (Field field : result.getFields()) {
      boolean variant =
          "VARIANT".equals(new FlightSqlColumnMetadata(field.getMetadata()).getTypeName());
      columns =
          columns.add(
              field.getName(), variant ? DataTypes.VariantType : ArrowUtils.fromArrowField(field));
    }
    return columns;
  }
}
