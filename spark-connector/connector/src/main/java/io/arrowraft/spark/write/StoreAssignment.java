package io.arrowraft.spark.write;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.apache.spark.sql.catalyst.expressions.ArrayTransform;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.CreateNamedStruct;
import org.apache.spark.sql.catalyst.expressions.EvalMode;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.GetStructField;
import org.apache.spark.sql.catalyst.expressions.If;
import org.apache.spark.sql.catalyst.expressions.IsNull;
import org.apache.spark.sql.catalyst.expressions.LambdaFunction;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.MapFromArrays;
import org.apache.spark.sql.catalyst.expressions.MapKeys;
import org.apache.spark.sql.catalyst.expressions.MapValues;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.NamedLambdaVariable;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.MapType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import scala.Option;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Converts a stream's value to a column's type. Struct fields are matched by name at every level,
 * because Spark's cast matches them by position and would swap fields of the same type. The client
 * checks NOT NULL when it writes the row.
 *
 * @param mismatch creates the error for a value that cannot be converted, from its description
 */
record StoreAssignment(Function<String, RuntimeException> mismatch) {

  /** Returns an expression that converts {@code value} for the column or field at {@code path}. */
  Expression convert(String path, Expression value, DataType to) {
    DataType from = value.dataType();
    if (from.asNullable().equals(to.asNullable())) {
      return value;
    }
    if (from instanceof StructType source && to instanceof StructType target) {
      return struct(path, value, source, target);
    }
    if (from instanceof ArrayType && to instanceof ArrayType target) {
      return elements(path + ".element", value, target.elementType());
    }
    if (from instanceof MapType && to instanceof MapType target) {
      return new MapFromArrays(
          elements(path + ".key", new MapKeys(value), target.keyType()),
          elements(path + ".value", new MapValues(value), target.valueType()));
    }
    if (!Cast.canANSIStoreAssign(from, to)) {
      throw mismatch.apply(
          "column %s is %s in the table but %s in the stream. Cast it in the query."
              .formatted(path, to.sql(), from.sql()));
    }
    return new Cast(value, to, Option.apply(SQLConf.get().sessionLocalTimeZone()), EvalMode.ANSI());
  }

  private Expression elements(String path, Expression array, DataType to) {
    NamedLambdaVariable element =
        new NamedLambdaVariable(
            "element",
            ((ArrayType) array.dataType()).elementType(),
            true,
            NamedExpression.newExprId(),
            new AtomicReference<>());
    return new ArrayTransform(
        array,
        new LambdaFunction(
            convert(path, element, to), seq(List.<NamedExpression>of(element)), false));
  }

  private Expression struct(String path, Expression value, StructType from, StructType to) {
    Expression[] values = new Expression[to.size()];
    List<String> names = Arrays.asList(to.fieldNames());
    for (int i = 0; i < from.size(); i++) {
      String name = from.fields()[i].name();
      int at =
          names.stream()
              .filter(name::equalsIgnoreCase)
              .findFirst()
              .map(names::indexOf)
              .orElseThrow(
                  () ->
                      mismatch.apply(
                          "column %s has no field %s. Drop it from the stream. To add it to the table, set option 'mergeSchema'."
                              .formatted(path, name)));
      if (values[at] != null) {
        throw mismatch.apply(
            "the stream has field %s.%s twice. Drop one of them.".formatted(path, name));
      }
      values[at] =
          convert(
              path + "." + name,
              new GetStructField(value, i, Option.empty()),
              to.fields()[at].dataType());
    }
    List<Expression> arguments = new ArrayList<>();
    for (int i = 0; i < values.length; i++) {
      StructField field = to.fields()[i];
      if (values[i] == null && !field.nullable()) {
        throw mismatch.apply(
            "field %s.%s is NOT NULL. Add it to the stream.".formatted(path, field.name()));
      }
      arguments.add(Literal.create(field.name(), DataTypes.StringType));
      arguments.add(values[i] == null ? new Literal(null, field.dataType()) : values[i]);
    }
    Expression struct = new CreateNamedStruct(seq(arguments));
    return new If(new IsNull(value), new Literal(null, struct.dataType()), struct);
  }

  private static <T> Seq<T> seq(List<T> values) {
    return CollectionConverters.asScala(values).toList();
  }
}
