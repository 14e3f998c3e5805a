package io.arrowraft.sql.expression.mysql;

import static io.arrowraft.spark.planner.catalyst.Trees.list;
import static io.arrowraft.spark.planner.catalyst.Trees.seq;
import static io.arrowraft.sql.expression.mysql.CatalystNodes.call;
import static io.arrowraft.sql.expression.mysql.CatalystNodes.literal;
import static io.arrowraft.sql.expression.mysql.Conversions.text;
import static io.arrowraft.sql.expression.mysql.OperandTypes.isConstant;
import static io.arrowraft.sql.expression.mysql.OperandTypes.isString;
import static io.arrowraft.sql.expression.mysql.OperandTypes.isTime;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.sql.expression.mysql.MySqlComparisons.Operator;
import io.arrowraft.sql.expression.value.ConstantOrigin;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.And;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.In;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.WindowExpression;
import org.apache.spark.sql.catalyst.expressions.aggregate.AggregateExpression;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.types.Metadata;
import org.apache.spark.sql.types.MetadataBuilder;

/**
 * Decides whether a {@code TIME} and a constant string are compared as times or as strings. The two
 * differ unless the string has the form in which the time is shown: '9:00' is not '09:00:00'.
 */
public final class TimeStringComparisons {
  /** The metadata key of a derived table's column that is computed for each row. */
  private static final String COMPUTED = "arrowraft.computedTime";

  private enum Mode {
    /** {@code opens = '9:00'} for a column, and {@code TIME(at) = ?}. */
    TIMES,
    /** {@code TIME(at) = '9:00'} and {@code max(opens) > '8:00'}. */
    STRINGS,
    /**
     * MySQL's choice depends on its plan, as in {@code opens = @v} with or without an index. The
     * string must have the form for which both choices agree.
     */
    PLAN_DEPENDENT
  }

  private TimeStringComparisons() {}

  private static boolean applies(Expression time, Expression constant) {
    return isTime(time) && isString(constant) && isConstant(constant);
  }

  private static Mode mode(Expression time, Expression constant) {
    ConstantOrigin origin = ConstantOrigin.of(constant);
    if (origin == ConstantOrigin.TIME_ARGUMENT) {
      return Mode.TIMES;
    } else if (!TemporalComparisons.isColumn(time)) {
      return Mode.STRINGS;
    }
    boolean mayBeMerged =
        time instanceof NamedExpression column
            && column.toAttribute().metadata().contains(COMPUTED);
    return origin == ConstantOrigin.VARIABLE || mayBeMerged ? Mode.PLAN_DEPENDENT : Mode.TIMES;
  }

  static boolean comparesAsStrings(Expression time, Expression constant) {
    return applies(time, constant) && mode(time, constant) == Mode.STRINGS;
  }

  /** Converts either operand of a comparison operator. Operands of other types are unchanged. */
  static Expression operand(Expression value, Expression other) {
    if (comparesAsStrings(value, other)) {
      return text(value);
    } else if (!applies(other, value)) {
      return value;
    }
    return switch (mode(other, value)) {
      case TIMES -> value;
      case STRINGS -> call("mysql.require_clock_form", value.dataType(), value);
      case PLAN_DEPENDENT -> inShownForm(value, other);
    };
  }

  /**
   * Converts a field of a row. MySQL compares times in {@code (opens, id) = ('8:00', 1)}, but
   * strings in {@code (opens, id) > ('8:00', 1)}, which could not use a key.
   */
  static Expression rowField(Operator operator, Expression value, Expression other) {
    if (!applies(other, value) || ConstantOrigin.of(value) == ConstantOrigin.TIME_ARGUMENT) {
      return value;
    }
    boolean isEquality = operator == Operator.EQUAL || operator == Operator.NULL_SAFE_EQUAL;
    return isEquality && mode(other, value) == Mode.TIMES ? value : inShownForm(value, other);
  }

  /** Returns whether {@link #in} handles a list. */
  static boolean appliesToList(Expression time, List<Expression> candidates) {
    return candidates.stream().anyMatch(each -> applies(time, each))
        && candidates.stream()
            .allMatch(each -> applies(time, each) || OperandTypes.isUntyped(each));
  }

  /**
   * Builds {@code time IN (strings)}. A list such as {@code ('', '09:00:00')} is rejected for a
   * column, because one invalid time keeps MySQL from finding the valid ones.
   */
  static Expression in(Expression time, List<Expression> candidates) {
    List<Expression> strings = candidates.stream().map(each -> operand(text(each), time)).toList();
    if (!TemporalComparisons.isColumn(time)) {
      return new In(text(time), seq(strings));
    }
    List<Expression> times =
        strings.stream()
            .map(each -> TemporalComparisons.comparedTime(Operator.EQUAL, time, each))
            .toList();
    Expression check = call("mysql.require_all_or_no_times", OperandTypes.BOOLEAN, strings);
    return new And(check, new In(time, seq(times)));
  }

  /**
   * Returns the columns of a subquery for a comparison with some values. The result of {@code opens
   * IN (SELECT '9:00')} depends on whether MySQL merges the subquery.
   */
  public static List<Expression> subqueryColumns(LogicalPlan rows, List<Expression> compared) {
    List<Expression> columns = new ArrayList<>(list(rows.output()));
    for (int i = 0; i < columns.size(); i++) {
      if (isTime(compared.get(i)) && isConstantString((Attribute) columns.get(i), rows)) {
        columns.set(i, inShownForm(columns.get(i), compared.get(i)));
      }
    }
    return columns;
  }

  private static boolean isConstantString(Attribute column, LogicalPlan rows) {
    return isString(column)
        && Trees.nodesWithSubqueries(rows, Project.class).stream()
            .flatMap(project -> Trees.expressions(project, Alias.class).stream())
            .filter(alias -> alias.exprId().equals(column.exprId()))
            .map(Alias::child)
            .anyMatch(
                value ->
                    isConstant(value)
                        || (value instanceof Attribute source
                            && !source.exprId().equals(column.exprId())
                            && isConstantString(source, rows)));
  }

  /**
   * Adds to the metadata of a computed column. {@code (SELECT TIME(at) AS opens FROM t)} has a real
   * column only if MySQL materializes it, as it always does for an aggregate.
   */
  static Metadata markIfComputed(Expression value, Metadata declared) {
    boolean isMaterialized =
        value instanceof AggregateExpression || value instanceof WindowExpression;
    return isTime(value) && !isMaterialized
        ? new MetadataBuilder().withMetadata(declared).putBoolean(COMPUTED, true).build()
        : declared;
  }

  private static Expression inShownForm(Expression string, Expression time) {
    return call(
        "mysql.require_shown_form",
        string.dataType(),
        string,
        literal(FractionDigits.of(time).orElse(0)));
  }
}
