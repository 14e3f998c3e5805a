package io.arrowraft.spark.planner.catalyst;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.apache.spark.sql.catalyst.expressions.And;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Or;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.OneRowRelation;
import org.apache.spark.sql.types.DataTypes;
import org.junit.jupiter.api.Test;

class TreesTest {
  private final Expression a = Trees.attribute("a", DataTypes.BooleanType, true);
  private final Expression b = Trees.attribute("b", DataTypes.BooleanType, true);
  private final LogicalPlan row = new OneRowRelation();
  private final LogicalPlan filter = new Filter(a, row);

  @Test
  void splitsOnlyConjunctions() {
    assertThat(Trees.conjuncts(new And(new And(a, b), new Or(a, b))))
        .containsExactly(a, b, new Or(a, b));
  }

  @Test
  void addsNoFilterForNoConditions() {
    assertThat(Trees.filter(List.of(), row)).isSameAs(row);
    assertThat(Trees.filter(List.of(a, b), row)).isEqualTo(new Filter(new And(a, b), row));
  }

  @Test
  void ignoresFieldsThatTheNodeLacks() {
    assertThat(Trees.copy(filter, Map.of("condition", old -> b, "unknown", old -> a)))
        .isEqualTo(new Filter(b, row));
    assertThat(Trees.field(filter, "condition")).contains(a);
    assertThat(Trees.field(filter, "unknown")).isEmpty();
  }
}
