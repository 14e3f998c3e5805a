package io.arrowraft.spark.extensions.workarounds;

import io.arrowraft.spark.catalog.TikvTable;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.error.TikvException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.analysis.ResolvedFieldName;
import org.apache.spark.sql.catalyst.analysis.ResolvedTable;
import org.apache.spark.sql.catalyst.analysis.UnresolvedFieldName;
import org.apache.spark.sql.catalyst.analysis.UnresolvedTable;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.plans.logical.AlterColumnSpec;
import org.apache.spark.sql.catalyst.plans.logical.AlterColumns;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.catalyst.util.CharVarcharUtils;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.CharType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.MapType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.types.VarcharType;
import scala.Option;

/**
 * Resolves a nested CHAR or VARCHAR field in {@code ALTER COLUMN} with its length. Spark records
 * lengths only for top-level columns and takes such a field for a STRING, so it would reject a new
 * length, and discard {@code TYPE STRING} as unchanged in the pass that resolves the field.
 *
 * <p>Affects Spark 4.1 and 4.2. No Spark ticket is known.
 */
public final class FieldLengthsRule extends Rule<LogicalPlan> {
  private final SparkSession session;

  public FieldLengthsRule(SparkSession session) {
    this.session = session;
  }

  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    if (!(plan instanceof AlterColumns alter) || !(alter.table() instanceof UnresolvedTable)) {
      return plan;
    }
    LogicalPlan table = session.sessionState().analyzer().ResolveRelations().apply(alter.table());
    return plan.transformExpressionsUp(
        Trees.everywhere(
            part ->
                part instanceof UnresolvedFieldName name
                    ? withLength(table, Trees.list(name.name())).orElse(part)
                    : part));
  }

  /** Rejects a statement whose type Spark has discarded because the rule could not run. */
  public static final class Check extends Rule<LogicalPlan> {
    @Override
    public LogicalPlan apply(LogicalPlan plan) {
      if (plan instanceof AlterColumns alter) {
        for (AlterColumnSpec spec : Trees.list(alter.specs())) {
          if (spec.column() instanceof ResolvedFieldName name
              && CharVarcharUtils.getRawType(name.field().metadata()).isEmpty()
              && withLength(alter.table(), Trees.list(name.name())).isPresent()
              && !spec.productIterator()
                  .exists(part -> part instanceof Option<?> change && change.isDefined())) {
            throw TikvException.of(
                TikvException.Code.UNSUPPORTED,
                "Spark would ignore the new type of field %s. Name the table without IDENTIFIER, and pass the connector's jar with --jars."
                    .formatted(name.name().mkString(".")));
          }
        }
      }
      return plan;
    }
  }

  /** Resolves a name if it is that of a nested CHAR or VARCHAR field of a connector table. */
  private static Optional<Expression> withLength(LogicalPlan target, List<String> name) {
    if (name.size() < 2
        || !(target instanceof ResolvedTable resolved)
        || !(resolved.table() instanceof TikvTable table)) {
      return Optional.empty();
    }
    Stream<StructField> candidates =
        Stream.of(table.columns())
            .map(column -> field(column.name(), column.dataType(), column.nullable()));
    List<String> path = new ArrayList<>();
    StructField found = null;
    for (String step : name) {
      found = candidates.filter(part -> part.name().equalsIgnoreCase(step)).findAny().orElse(null);
      if (found == null) {
        return Optional.empty(); // Spark reports this.
      }
      path.add(found.name());
      candidates = partsOf(found.dataType());
    }
    if (!(found.dataType() instanceof CharType || found.dataType() instanceof VarcharType)) {
      return Optional.empty();
    }
    StructType string =
        CharVarcharUtils.replaceCharVarcharWithStringInSchema(new StructType().add(found));
    return Optional.of(
        new ResolvedFieldName(Trees.seq(path.subList(0, path.size() - 1)), string.fields()[0]));
  }

  private static Stream<StructField> partsOf(DataType type) {
    if (type instanceof ArrayType array) {
      return Stream.of(field("element", array.elementType(), array.containsNull()));
    }
    if (type instanceof MapType map) {
      return Stream.of(
          field("key", map.keyType(), false),
          field("value", map.valueType(), map.valueContainsNull()));
    }
    return type instanceof StructType struct ? Stream.of(struct.fields()) : Stream.empty();
  }

  private static StructField field(String name, DataType type, boolean nullable) {
    return DataTypes.createStructField(name, type, nullable);
  }
}
