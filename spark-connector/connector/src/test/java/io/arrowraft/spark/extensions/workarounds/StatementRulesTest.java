package io.arrowraft.spark.extensions.workarounds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.spark.RuleTestBase;
import io.arrowraft.spark.planner.catalyst.Trees;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.LambdaFunction;
import org.apache.spark.sql.catalyst.expressions.Uuid;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.MergeRows;
import org.apache.spark.sql.catalyst.plans.logical.WriteDelta;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the rules that work around statements that Spark would reject or misinterpret. */
class StatementRulesTest extends RuleTestBase {
  @Test
  void correlatedDeleteReadsTheTargetSeveralTimesAtOneTimestamp() {
    LogicalPlan plan =
        plan("DELETE FROM customers t WHERE (SELECT count(*) FROM customers b WHERE b.id > t.id) >"
                + " 1")
            .optimizedPlan();

    assertThat(plan).isInstanceOf(WriteDelta.class);
    assertThat(scans(plan)).hasSizeGreaterThan(2);
    assertThat(scans(plan).stream().map(scan -> scan.timestamp().value()).distinct()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"true", "id IS NOT NULL", "rand() < 0.5", "EXISTS (SELECT 1 FROM lines)"})
  void deleteIsNeverPlannedAsTruncate(String condition) {
    assertThat(plan("DELETE FROM customers WHERE " + condition).optimizedPlan())
        .isInstanceOf(WriteDelta.class);
  }

  @Test
  void mergePlanDoesNotDuplicateNondeterministicExpressions() {
    LogicalPlan plan =
        plan("""
        MERGE INTO customers t USING (SELECT id, uuid() AS u FROM range(3)) s ON t.id = s.id
        WHEN MATCHED THEN UPDATE SET name = s.u || s.u
        WHEN NOT MATCHED THEN INSERT (id, name) VALUES (s.id, uuid())
        """)
            .optimizedPlan();

    assertThat(
            Trees.nodes(plan, LogicalPlan.class).stream()
                .flatMap(node -> Trees.list(node.expressions()).stream())
                .flatMap(value -> Trees.nodes(value, Uuid.class).stream()))
        .hasSize(2);
    assertThat(Trees.list(Trees.nodes(plan, MergeRows.class).get(0).expressions()))
        .allMatch(Expression::deterministic);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "WHEN MATCHED THEN UPDATE SET name = string(uniform(1, 9))",
        "WHEN MATCHED THEN UPDATE SET name = string(shuffle(array(uuid(), uuid())))",
        "WHEN NOT MATCHED AND s.id = 0 THEN INSERT (id, name) VALUES (s.id, uuid())"
            + " WHEN NOT MATCHED THEN INSERT (id, name) VALUES (s.id, 'other')"
      })
  void mergeAcceptsRandomValuesInEveryKindOfClause(String clauses) {
    LogicalPlan plan = merge(clauses);

    assertThat(Trees.list(Trees.nodes(plan, MergeRows.class).get(0).expressions()))
        .allMatch(Expression::deterministic);
  }

  @Test
  void mergeEvaluatesARandomExpressionInALambdaForEachElement() {
    LogicalPlan plan =
        merge("WHEN MATCHED THEN UPDATE SET name = string(transform(array(1, 2), x -> uuid()))");

    assertThat(
            Trees.nodes(plan, LogicalPlan.class).stream()
                .flatMap(node -> Trees.list(node.expressions()).stream())
                .flatMap(value -> Trees.nodes(value, LambdaFunction.class).stream()))
        .singleElement()
        .matches(lambda -> !lambda.deterministic());
  }

  private LogicalPlan merge(String clauses) {
    return plan("MERGE INTO customers t USING (SELECT id FROM range(3)) s ON t.id = s.id "
            + clauses)
        .optimizedPlan();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "CREATE TABLE files (id INT) USING parquet",
        "CREATE TABLE files USING parquet AS SELECT 1 AS id",
        "REPLACE TABLE customers USING parquet AS SELECT 1 AS id"
      })
  void explicitUsingParquetInSqlIsRejected(String statement) {
    assertThatThrownBy(() -> session.sql(statement))
        .hasMessageContaining("format 'parquet' is not supported");
  }
}
