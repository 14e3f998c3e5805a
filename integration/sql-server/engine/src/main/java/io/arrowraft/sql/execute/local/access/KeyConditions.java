package io.arrowraft.sql.execute.local.access;

import io.arrowraft.coprocessor.plan.ScalarFunction;
import io.arrowraft.spark.planner.catalyst.CollationCalls;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.sql.execute.local.access.KeyCondition.Comparison;
import io.arrowraft.sql.execute.local.runtime.CatalystBinder;
import io.arrowraft.sql.expression.limit.BoundedCall;
import io.arrowraft.table.Column;
import io.arrowraft.table.collation.Collation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.spark.SparkThrowable;
import org.apache.spark.sql.catalyst.expressions.And;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.BinaryComparison;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.CreateNamedStruct;
import org.apache.spark.sql.catalyst.expressions.EqualNullSafe;
import org.apache.spark.sql.catalyst.expressions.EqualTo;
import org.apache.spark.sql.catalyst.expressions.ExprId;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.GetStructField;
import org.apache.spark.sql.catalyst.expressions.GreaterThan;
import org.apache.spark.sql.catalyst.expressions.In;
import org.apache.spark.sql.catalyst.expressions.InSet;
import org.apache.spark.sql.catalyst.expressions.IsNotNull;
import org.apache.spark.sql.catalyst.expressions.IsNull;
import org.apache.spark.sql.catalyst.expressions.LessThan;
import org.apache.spark.sql.catalyst.expressions.LessThanOrEqual;
import org.apache.spark.sql.catalyst.expressions.Like;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.Not;
import org.apache.spark.sql.catalyst.expressions.Or;
import org.apache.spark.sql.catalyst.expressions.ScalarSubquery;
import org.apache.spark.sql.catalyst.expressions.StartsWith;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.sql.types.DoubleType;
import org.apache.spark.sql.types.IntegralType;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.unsafe.types.UTF8String;
import scala.Option;

/** Translates Catalyst predicates on one table to {@link KeyCondition}s. */
final class KeyConditions {
  private final Map<ExprId, Column> columns;
  private final Function<Expression, Supplier<Object>> constants;

  /**
   * @param constants returns the evaluation of an expression that refers to no column
   */
  KeyConditions(Map<ExprId, Column> columns, Function<Expression, Supplier<Object>> constants) {
    this.columns = columns;
    this.constants = constants;
  }

  /** Returns a condition that is true for all rows for which the predicate is true. */
  KeyCondition of(Expression predicate) {
    if (predicate instanceof And) {
      return new KeyCondition.All(Trees.conjuncts(predicate).stream().map(this::of).toList());
    } else if (predicate instanceof Or or) {
      return new KeyCondition.Any(List.of(of(or.left()), of(or.right())));
    } else if (predicate instanceof In in) {
      return anyOf(in.value(), Trees.list(in.list()));
    } else if (predicate instanceof InSet in) {
      DataType type = in.child().dataType();
      return anyOf(
          in.child(),
          Trees.list(in.hset().toList()).stream()
              .<Expression>map(value -> new Literal(value, type))
              .toList());
    } else if (predicate instanceof BinaryComparison comparison) {
      boolean mirrored = CatalystBinder.isConstant(comparison.left());
      return compare(
          mirrored ? comparison.right() : comparison.left(),
          function(comparison, mirrored),
          mirrored ? comparison.left() : comparison.right());
    } else if (predicate instanceof StartsWith starts) {
      return compare(starts.left(), ScalarFunction.STARTS_WITH, starts.right());
    } else if (predicate instanceof BoundedCall call && call.inner() instanceof Like like) {
      return of(like);
    } else if (predicate instanceof Like like && CatalystBinder.isConstant(like.right())) {
      Supplier<Object> pattern = constants.apply(like.right());
      return compare(
          like.left(),
          ScalarFunction.STARTS_WITH,
          tuple -> KeyLiterals.prefix((UTF8String) pattern.get(), like.escapeChar()));
    } else if (predicate instanceof IsNull test) {
      return compare(test.child(), ScalarFunction.IS_NULL, tuple -> null);
    } else if (predicate instanceof IsNotNull test) {
      return compare(test.child(), ScalarFunction.IS_NOT_NULL, tuple -> null);
    } else if (predicate instanceof Not not) {
      return compare(not.child(), ScalarFunction.EQUAL, tuple -> false);
    }
    return compare(predicate, ScalarFunction.EQUAL, tuple -> true);
  }

  /** Returns the condition that a join key equals a position of the current tuple. */
  KeyCondition lookup(Expression key, int position) {
    return compare(key, ScalarFunction.NULL_SAFE_EQUAL, tuple -> tuple[position]);
  }

  private KeyCondition anyOf(Expression value, List<Expression> list) {
    return list.isEmpty()
        ? KeyCondition.ALWAYS
        : new KeyCondition.Any(
            list.stream().map(each -> compare(value, ScalarFunction.EQUAL, each)).toList());
  }

  private static ScalarFunction function(BinaryComparison comparison, boolean mirrored) {
    if (comparison instanceof EqualTo) {
      return ScalarFunction.EQUAL;
    } else if (comparison instanceof EqualNullSafe) {
      return ScalarFunction.NULL_SAFE_EQUAL;
    }
    boolean less = comparison instanceof LessThan || comparison instanceof LessThanOrEqual;
    if (comparison instanceof LessThan || comparison instanceof GreaterThan) {
      return less != mirrored ? ScalarFunction.LESS : ScalarFunction.GREATER;
    }
    return less != mirrored ? ScalarFunction.LESS_OR_EQUAL : ScalarFunction.GREATER_OR_EQUAL;
  }

  private KeyCondition compare(Expression subject, ScalarFunction function, Expression operand) {
    if (!CatalystBinder.isConstant(operand)) {
      return KeyCondition.ALWAYS;
    }
    if (subject.dataType() instanceof StructType) {
      return compareRows(subject, function, operand);
    }
    if (column(subject) == null) {
      return KeyCondition.ALWAYS;
    }
    Supplier<Object> value = constants.apply(operand);
    boolean subquery = operand.exists(part -> part instanceof ScalarSubquery);
    return compare(subject, function, tuple -> subquery ? valueOrUnknown(value) : value.get());
  }

  /**
   * An operand that fails on the result of a subquery does not restrict the keys. The filter raises
   * its error if a row reaches the comparison, which a guard may prevent.
   */
  private static Object valueOrUnknown(Supplier<Object> operand) {
    try {
      return operand.get();
    } catch (RuntimeException failure) {
      if (failure instanceof SparkThrowable) {
        return KeyLiterals.UNKNOWN;
      }
      throw failure;
    }
  }

  private KeyCondition compare(
      Expression subject, ScalarFunction function, Function<Object[], Object> value) {
    Column column = column(subject);
    if (column == null) {
      return KeyCondition.ALWAYS;
    }
    if (column.collation().isPresent()
        && !CollationCalls.methodOf(subject).equals(CollationCalls.SORT_KEY)) {
      return compareCollated(column, subject instanceof Attribute, function, value);
    }
    boolean rounds = subject instanceof Cast && subject.dataType() instanceof DoubleType;
    return new Comparison(column, function, value, !rounds);
  }

  /**
   * Widens a condition on the bytes of a collated column, or on its folded value, to one on its
   * sort key. The operand of {@code STARTS_WITH} remains a string.
   */
  private static KeyCondition compareCollated(
      Column column, boolean onBytes, ScalarFunction function, Function<Object[], Object> value) {
    Collation collation = column.collation().orElseThrow();
    return switch (function) {
      case IS_NULL, IS_NOT_NULL, STARTS_WITH -> new Comparison(column, function, value, true);
      case EQUAL, NULL_SAFE_EQUAL ->
          onBytes
              ? new Comparison(
                  column,
                  function,
                  value.andThen(
                      operand ->
                          operand instanceof UTF8String text
                              ? collation.sortKey(text.getBytes())
                              : operand),
                  true)
              : KeyCondition.ALWAYS;
      default -> KeyCondition.ALWAYS;
    };
  }

  /** Returns the column whose keys are in the order of an expression, or null. */
  Column sortedBy(Expression key) {
    Column column = key instanceof Cast ? null : column(key);
    return column != null
            && (column.collation().isEmpty()
                || CollationCalls.methodOf(key).equals(CollationCalls.SORT_KEY))
        ? column
        : null;
  }

  /** Translates a comparison of structs, in which NULL fields are equal and smallest. */
  private KeyCondition compareRows(
      Expression subject, ScalarFunction function, Expression operand) {
    List<Expression> fields = fields(subject);
    List<KeyCondition> equal = new ArrayList<>();
    List<KeyCondition> alternatives = new ArrayList<>();
    boolean less = function == ScalarFunction.LESS || function == ScalarFunction.LESS_OR_EQUAL;
    boolean equality =
        function == ScalarFunction.EQUAL || function == ScalarFunction.NULL_SAFE_EQUAL;
    for (int i = 0; i < fields.size(); i++) {
      Expression field = fields.get(i);
      Expression value = new GetStructField(operand, i, Option.empty());
      if (!equality) {
        boolean nullable = less ? field.nullable() : value.nullable();
        List<KeyCondition> differing = new ArrayList<>(equal);
        if (!nullable) {
          differing.add(compare(field, less ? ScalarFunction.LESS : ScalarFunction.GREATER, value));
        }
        alternatives.add(new KeyCondition.All(differing));
      }
      equal.add(compare(field, ScalarFunction.NULL_SAFE_EQUAL, value));
    }
    if (alternatives.isEmpty()
        || (function != ScalarFunction.LESS && function != ScalarFunction.GREATER)) {
      alternatives.add(new KeyCondition.All(equal));
    }
    return new KeyCondition.Any(alternatives);
  }

  /** Returns the fields of a row constructor, or none for any other struct. */
  private static List<Expression> fields(Expression struct) {
    if (struct instanceof Cast cast) {
      List<Expression> fields = new ArrayList<>(fields(cast.child()));
      for (int i = 0; i < fields.size(); i++) {
        DataType type = ((StructType) cast.dataType()).fields()[i].dataType();
        if (!type.equals(fields.get(i).dataType())) {
          fields.set(i, new Cast(fields.get(i), type, cast.timeZoneId(), cast.evalMode()));
        }
      }
      return fields;
    }
    return struct instanceof CreateNamedStruct row ? Trees.list(row.valExprs()) : List.of();
  }

  /**
   * Returns the column of which an expression is the value, possibly in a wider type, the sort key
   * or the folded value; or null.
   */
  private Column column(Expression subject) {
    if (List.of(CollationCalls.SORT_KEY, CollationCalls.FOLD)
        .contains(CollationCalls.methodOf(subject))) {
      Column column = subject.children().head() instanceof Attribute text ? column(text) : null;
      return column != null
              && column.collation().equals(Optional.of(CollationCalls.collationOf(subject)))
          ? column
          : null;
    }
    if (subject instanceof Cast cast) {
      return cast.child() instanceof Attribute && widens(cast.child().dataType(), cast.dataType())
          ? column(cast.child())
          : null;
    }
    return subject instanceof Attribute attribute ? columns.get(attribute.exprId()) : null;
  }

  private static boolean widens(DataType from, DataType to) {
    if (from instanceof IntegralType && to instanceof DoubleType) {
      return true;
    }
    return (from instanceof IntegralType || from instanceof DecimalType)
        && (to instanceof IntegralType || to instanceof DecimalType)
        && Cast.canUpCast(from, to);
  }
}
