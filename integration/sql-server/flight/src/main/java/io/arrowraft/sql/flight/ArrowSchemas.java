package io.arrowraft.sql.flight;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.result.ResultColumn;
import io.arrowraft.sql.session.SessionState;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import org.apache.arrow.flight.sql.FlightSqlColumnMetadata;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.FieldType;
import org.apache.arrow.vector.types.pojo.Schema;
import org.apache.spark.SparkUnsupportedOperationException;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.Metadata;
import org.apache.spark.sql.types.VariantType;
import org.apache.spark.sql.util.ArrowUtils;

/**
 * Maps columns to Arrow fields. The mapping is Spark's, except that a {@code VARIANT} column
 * becomes a JSON string by default, because few clients can decode its binary form.
 */
final class ArrowSchemas {
  private ArrowSchemas() {}

  static Schema of(List<ResultColumn> columns, SessionState session) {
    boolean binary =
        session.variable("@@arrowraft_variant_encoding").value().toString().equals("binary");
    ZoneId zone = session.timeZone();
    return new Schema(
        columns.stream()
            .map(
                each ->
                    binary
                        ? sparkField(each.name(), each.type(), each.nullable(), zone)
                        : field(each.name(), each.type(), each.nullable(), zone))
            .toList());
  }

  static Field field(String name, DataType type, boolean nullable, ZoneId zone) {
    if (type instanceof VariantType) {
      FlightSqlColumnMetadata metadata =
          new FlightSqlColumnMetadata.Builder().typeName("VARIANT").build();
      FieldType json =
          new FieldType(nullable, ArrowType.Utf8.INSTANCE, null, metadata.getMetadataMap());
      return new Field(name, json, List.of());
    }
    return sparkField(name, type, nullable, zone);
  }

  private static Field sparkField(String name, DataType type, boolean nullable, ZoneId zone) {
    // Arrow accepts the name of a region or +HH:MM, but neither Z nor GMT+8.
    String zoneName = zone.normalized().equals(ZoneOffset.UTC) ? "UTC" : zone.normalized().getId();
    try {
      return ArrowUtils.toArrowField(name, type, nullable, zoneName, false, Metadata.empty());
    } catch (SparkUnsupportedOperationException unsupported) {
      throw SqlError.UNSUPPORTED.exception(
          "Column '%s' has the type %s, which Arrow cannot represent. Cast it to STRING.",
          name, type.sql());
    }
  }
}
