package io.arrowraft.sql.bind.mysql;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.sql.bind.Planning;
import io.arrowraft.sql.plan.PlanTrees;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.LessThanOrEqual;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.plans.logical.Expand;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.types.DataTypes;
import scala.collection.immutable.Seq;

/**
 * Builds the input of {@code GROUP BY ... WITH ROLLUP}. Each row is repeated for each level, which
 * is the number of keys that it keeps. For {@code GROUP BY year, month WITH ROLLUP}:
 *
 * <pre>
 * input row      year  month  level
 * (2024, 2) ->   2024  2      2      counted in its own group
 *                2024  NULL   1      counted in the subtotal of 2024
 *                NULL  NULL   0      counted in the grand total
 * </pre>
 *
 * <p>The level is one more grouping key, which separates a subtotal from the rows whose month is
 * NULL.
 */
final class Rollup {
  private static final int KEYS_MAX = 64;

  /** A grouping key, with the column that holds it or NULL. */
  private record Key(Expression value, Attribute column) {}

  private final List<Key> keys = new ArrayList<>();
  private final Attribute level =
      Trees.attribute("level", DataTypes.IntegerType, /* nullable= */ false);

  /** Adds the next key, and returns the column to group by. */
  Attribute addKey(Expression written, Expression value) {
    if (keys.size() == KEYS_MAX) {
      throw Planning.tooComplex("ROLLUP has more than " + KEYS_MAX + " keys");
    }
    Attribute column =
        PlanTrees.alias(written, Projection.nameOf(written)).toAttribute().withNullability(true);
    keys.add(new Key(value, column));
    return column;
  }

  Attribute level() {
    return level;
  }

  /** Returns whether a row is a total over all values of the key at a position. */
  Expression isRolledUp(int keyPosition) {
    return new LessThanOrEqual(level, PlanTrees.literal(keyPosition));
  }

  LogicalPlan expand(LogicalPlan input) {
    List<Seq<Expression>> copies = new ArrayList<>();
    for (int keptKeys = keys.size(); keptKeys >= 0; keptKeys--) {
      copies.add(Trees.seq(copyOfRow(input, keptKeys)));
    }
    List<Attribute> output = new ArrayList<>(Trees.list(input.output()));
    keys.forEach(key -> output.add(key.column()));
    output.add(level);
    return new Expand(Trees.seq(copies), Trees.seq(output), input);
  }

  private List<Expression> copyOfRow(LogicalPlan input, int keptKeys) {
    List<Expression> row = new ArrayList<>(Trees.list(input.output()));
    for (int position = 0; position < keys.size(); position++) {
      Expression value = keys.get(position).value();
      row.add(position < keptKeys ? value : new Literal(null, value.dataType()));
    }
    row.add(PlanTrees.literal(keptKeys));
    return row;
  }
}
