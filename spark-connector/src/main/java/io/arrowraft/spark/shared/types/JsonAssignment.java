package io.arrowraft.spark.shared.types;

import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.StructsToJson;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.types.DataTypes;

/**
 * Writes a VARIANT to a JSON column that Spark sees as a STRING. Spark's cast would change the
 * document: the string {@code "1"} would become a number, and JSON's {@code null} would become
 * NULL.
 */
public final class JsonAssignment {
  private JsonAssignment() {}

  /** Replaces such a cast with {@code to_json}, and returns any other conversion unchanged. */
  public static Expression of(Column column, Expression conversion) {
    if (!(conversion instanceof Cast cast)
        || !column.type().equals(DataType.VARIANT)
        || !cast.child().dataType().equals(DataTypes.VariantType)
        || !cast.dataType().equals(DataTypes.StringType)) {
      return conversion;
    }
    StructsToJson json =
        (StructsToJson)
            new StructsToJson(cast.child()).withTimeZone(SQLConf.get().sessionLocalTimeZone());
    return json.replacement();
  }
}
