package io.arrowraft.spark.planner.pushdown;

import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.spark.planner.types.SparkTypes;
import io.arrowraft.spark.planner.types.TableMapping;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.TextType;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.spark.sql.connector.expressions.Cast;
import org.apache.spark.sql.connector.expressions.Extract;
import org.apache.spark.sql.connector.expressions.GeneralScalarExpression;
import org.apache.spark.sql.connector.expressions.Literal;
import org.apache.spark.sql.connector.expressions.NamedReference;

/**
 * Translates Spark's connector expressions into plan expressions. Column references in the result
 * are positions in the whole table; {@link ScanPlan} renumbers them for a scan.
 *
 * <p>Connector expressions carry no result types, evaluation modes or time zones. {@link
 * FunctionCallTranslator} derives the types. Expressions that can overflow are pushed only in ANSI
 * mode. Expressions that need a time zone are rejected here and pushed later by the optimizer rule,
 * which knows the zone.
 */
public final class TikvExpressions {
  private final FunctionCallTranslator calls;
  private final Function<String, Expression> references;

  /**
   * @param references resolves a column name to an expression
   */
  public TikvExpressions(FunctionCallTranslator calls, Function<String, Expression> references) {
    this.calls = calls;
    this.references = references;
  }

  /** Creates a translator for expressions over a table's columns. */
  public static TikvExpressions over(TableMapping table, PlanningSession session) {
    return new TikvExpressions(new FunctionCallTranslator(session), name -> column(table, name));
  }

  /**
   * Returns the values that Spark sees in a table column, or in the metadata column for its stored
   * values.
   *
   * @throws NotPushableException if stores cannot evaluate expressions on the column
   */
  public static Expression column(TableMapping mapping, String name) {
    TableSchema schema = mapping.table();
    return schema
        .column(name)
        .map(column -> MappedValues.of(mapping, column).orElseGet(() -> stored(schema, column)))
        .or(
            () ->
                NativeColumn.named(schema, name).map(metadata -> stored(schema, metadata.column())))
        .orElseThrow(() -> new NotPushableException(name + " is not a stored column"));
  }

  /** Returns a reference to the stored values of a column. */
  static Expression stored(TableSchema schema, Column column) {
    requireComparable(column.declared());
    return column.type().isScalar()
        ? Expression.column(schema.indexOf(column.id()), column.type())
        : NestedColumns.whole(schema, column, column.declared());
  }

  /**
   * Returns a reference to a field of a stored struct.
   *
   * @throws NotPushableException if stores cannot evaluate expressions on the field
   */
  public static Expression field(Expression struct, String name) {
    Expression.PathReference field = NestedColumns.field(struct, name);
    requireComparable(field.declared());
    return field;
  }

  private static void requireComparable(DataType declared) {
    NotPushableException.unless(
        declared.kind() != DataType.Kind.JSON, "stores do not compare JSON as a string");
    NotPushableException.unless(
        isComputable(declared.valueType()), "stores do not compare values of " + declared.sql());
  }

  /**
   * Returns false for collated strings, which stores would compare by their bytes, and for VOID.
   */
  private static boolean isComputable(DataType valueType) {
    return !(valueType instanceof TextType) && !valueType.equals(DataType.VOID);
  }

  /** Returns the plan type of a Spark type, if stores can compute values of it. */
  static Optional<DataType> planType(org.apache.spark.sql.types.DataType type) {
    return SparkTypes.scalarFromSpark(type)
        .map(DataType::valueType)
        .filter(TikvExpressions::isComputable);
  }

  /**
   * Returns the plan type for a Spark type of which stores can compute values. Throws {@link
   * NotPushableException} if there is none.
   */
  public static DataType type(org.apache.spark.sql.types.DataType type) {
    return planType(type)
        .orElseThrow(() -> new NotPushableException("stores do not support " + type.sql()));
  }

  FunctionCallTranslator calls() {
    return calls;
  }

  /**
   * Translates an expression.
   *
   * @throws NotPushableException if Spark must evaluate it
   */
  public Expression translate(org.apache.spark.sql.connector.expressions.Expression expression) {
    if (expression instanceof NamedReference reference) {
      String[] names = reference.fieldNames();
      Expression resolved = references.apply(names[0]);
      for (int i = 1; i < names.length; i++) {
        resolved = field(resolved, names[i]);
      }
      return resolved;
    }
    if (expression instanceof Literal<?> literal) {
      return PlanLiterals.of(literal)
          .orElseThrow(
              () ->
                  new NotPushableException(
                      "stores cannot represent this " + literal.dataType().sql() + " literal"));
    }
    if (expression instanceof Cast cast) {
      return calls.cast(
          translate(cast.expression()),
          type(cast.dataType()),
          FunctionCallTranslator.Mode.ANSI,
          Optional.empty());
    }
    if (expression instanceof Extract extract) {
      return calls.of(
          extract.field(), List.of(translate(extract.source())), FunctionCallTranslator.Mode.ANSI);
    }
    if (expression instanceof GeneralScalarExpression call) {
      return calls.of(
          call.name(),
          Arrays.stream(call.children()).map(this::translate).toList(),
          FunctionCallTranslator.Mode.ANSI);
    }
    throw new NotPushableException("stores do not support this function");
  }
}
