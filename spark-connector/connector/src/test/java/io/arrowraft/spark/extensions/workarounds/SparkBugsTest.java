package io.arrowraft.spark.extensions.workarounds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.arrowraft.spark.RuleTestBase;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.workarounds.ConstraintDdlRule;
import io.arrowraft.spark.planner.workarounds.FilterOrderRule;
import io.arrowraft.spark.planner.workarounds.MistranslationRule;
import io.arrowraft.spark.write.StreamTables;
import java.util.List;
import java.util.Map;
import org.apache.spark.sql.catalyst.analysis.V2TableReference;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Multiply;
import org.apache.spark.sql.catalyst.expressions.aggregate.AggregateExpression;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.V2CreateTablePlan;
import org.apache.spark.sql.catalyst.util.V2ExpressionBuilder;
import org.apache.spark.sql.connector.catalog.TableCatalog;
import org.apache.spark.sql.connector.expressions.aggregate.CountStar;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import org.assertj.core.api.AbstractThrowableAssert;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Reproduces each Spark bug that this package works around, on a {@link PlainCatalog}. A test fails
 * when a Spark upgrade fixes its bug.
 */
class SparkBugsTest extends RuleTestBase {
  private static final String MERGE = "MERGE INTO plain.t t USING %s s ON t.id = s.id %s";

  @BeforeEach
  void addPlainCatalog() {
    session.conf().set("spark.sql.catalog.plain", PlainCatalog.class.getName());
  }

  @Test
  void unconditionalDeleteTruncates() {
    assertThat(plan("DELETE FROM plain.t").sparkPlan().nodeName())
        .as(fixed(TruncateRule.class))
        .isEqualTo("TruncateTable");
  }

  /** Reproduces SPARK-56729. */
  @Test
  void mergeRejectsNondeterministicSource() {
    String merge =
        MERGE.formatted(
            "(SELECT id, uuid() AS u FROM range(3))", "WHEN MATCHED THEN UPDATE SET name = s.u");

    assertPlanningStillFails(GroupFilterRule.class, merge)
        .hasMessageContaining("INVALID_NON_DETERMINISTIC_EXPRESSIONS");
  }

  @Test
  void deleteFailsIfDecorrelationDuplicatesTheTargetScan() {
    assertPlanningStillFails(
            GroupFilterRule.class,
            "DELETE FROM plain.t t WHERE (SELECT count(*) FROM plain.t b WHERE b.id > t.id) > 1")
        .hasMessageContaining("Unexpected row-level read relations");
  }

  /** Reproduces SPARK-57685. */
  @Test
  void mergeRejectsNondeterministicAssignment() {
    String merge =
        MERGE.formatted("(SELECT id FROM range(3))", "WHEN MATCHED THEN UPDATE SET name = uuid()");

    assertPlanningStillFails(MergeValuesRule.class, merge)
        .hasMessageContaining("INVALID_NON_DETERMINISTIC_EXPRESSIONS");
  }

  @Test
  void mergeRejectsCorrelatedSubqueryInAssignment() {
    String merge =
        MERGE.formatted(
            "(SELECT id FROM range(3))",
            "WHEN MATCHED THEN UPDATE SET name = (SELECT max(name) FROM plain.u u WHERE u.id ="
                + " s.id)");

    assertPlanningStillFails(MergeValuesRule.class, merge)
        .hasMessageContaining("UNSUPPORTED_SUBQUERY_EXPRESSION_CATEGORY");
  }

  @Test
  void pushdownMovesGuardBehindPredicateThatCanFail() {
    LogicalPlan plan =
        plan("SELECT id FROM plain.t WHERE id <> (SELECT max(id) FROM range(1)) AND 10 / id > 1")
            .optimizedPlan();
    List<Expression> conjuncts =
        Trees.conjuncts(Trees.nodes(plan, Filter.class).get(0).condition());

    assertThat(conjuncts.get(conjuncts.size() - 1).toString())
        .as(fixed(FilterOrderRule.class))
        .contains("scalar-subquery");
  }

  @Test
  void translationFailsOnNullOperandOfOr() {
    assertPlanningStillFails(MistranslationRule.class, "SELECT count(id > 1 OR NULL) FROM plain.t")
        .hasStackTraceContaining("java.lang.AssertionError")
        .hasStackTraceContaining("V2ExpressionBuilder");
  }

  @Test
  void translationTurnsDistinctCountOfConstantIntoCountStar() {
    Expression count = find(AggregateExpression.class, "SELECT count(DISTINCT 1) FROM plain.t");

    assertThat(translate(count)).as(fixed(MistranslationRule.class)).isInstanceOf(CountStar.class);
  }

  @Test
  void translationDropsDecimalPrecisionSetting() {
    String setting = "spark.sql.decimalOperations.allowPrecisionLoss";
    String query = "SELECT d * d FROM VALUES (CAST(1 AS DECIMAL(38, 18))) AS t(d)";
    session.conf().set("spark.sql.ansi.enabled", "true");
    session.conf().set(setting, "true");
    Expression rounded = find(Multiply.class, query);
    session.conf().set(setting, "false");
    Expression exact = find(Multiply.class, query);

    assertThat(rounded.dataType()).isNotEqualTo(exact.dataType());
    assertThat(translate(rounded)).as(fixed(MistranslationRule.class)).isEqualTo(translate(exact));
  }

  @Test
  void aggregatePushdownInvalidatesWriteToNotNullColumn() {
    assertPlanningStillFails(
            NotNullWritesRule.class, "INSERT INTO plain.t SELECT count(*), 'all' FROM plain.u")
        .hasMessageContaining("V2ScanRelationPushDown")
        .hasMessageContaining("became unresolved");
  }

  @Test
  void subqueryRewriteInvalidatesWriteToNotNullColumn() {
    assertPlanningStillFails(
            NotNullWritesRule.class,
            "INSERT INTO plain.t"
                + " SELECT (SELECT count(*) FROM plain.u u WHERE u.id = r.id), 'n' FROM range(3) r")
        .hasMessageContaining("became unresolved");
  }

  @Test
  void tableReloadInTransactionLosesTimeTravelVersion() {
    DataSourceV2Relation past =
        relations(plan("SELECT * FROM plain.t VERSION AS OF 7").analyzed()).get(0);

    LogicalPlan reloaded =
        session.sessionState().analyzer().execute(V2TableReference.createForTransaction(past));

    assertThat(past.table().name()).isEqualTo("t@7");
    assertThat(relations(reloaded).get(0).table().name())
        .as(fixed(TimeTravelRelationsRule.class))
        .isEqualTo("t");
  }

  @Test
  void recursiveQueryFailsOnDynamicPruning() {
    String query =
        """
        WITH RECURSIVE r(n) AS (
          SELECT 1L UNION ALL SELECT t.id + 1 FROM r JOIN plain.t t ON t.id = n WHERE abs(n) < 2)
        SELECT * FROM r
        """;

    assertStillFails(RecursionRule.class, () -> session.sql(query).collectAsList())
        .hasMessageContaining("Found the unresolved operator")
        .hasMessageContaining("dynamicpruning");
  }

  /** Reproduces SPARK-58330. */
  @Test
  void secondReferenceToTableGetsOptionsOfFirst() {
    LogicalPlan union =
        plan("SELECT * FROM plain.t WITH (side = 'left')"
                + " UNION ALL SELECT * FROM plain.t WITH (side = 'right')")
            .analyzed();

    assertThat(relations(union))
        .extracting(relation -> relation.options().get("side"))
        .as(fixed(RelationOptionsRule.class))
        .containsExactly("left", "left");
  }

  @Test
  void tableCreatedWithoutFormatGetsDefaultFormatOfSession() {
    assertThatThrownBy(() -> session.table("plain.u").write().saveAsTable("plain.t"))
        .hasMessage("createTable");

    assertThat(createdProperties())
        .as(fixed(TableCreationRule.class))
        .containsEntry(TableCatalog.PROP_PROVIDER, "parquet");
  }

  /** Reproduces SPARK-33638. */
  @Test
  void tableCreatedByStreamGetsDefaultFormatAndNoOptions() {
    var writer = session.readStream().format("rate").load().writeStream().option("key", "value");
    assertThatThrownBy(() -> writer.toTable("plain.t")).hasMessage("createTable");

    assertThat(createdProperties())
        .as(fixed(TableCreationRule.class))
        .containsEntry(TableCatalog.PROP_PROVIDER, "parquet");
    assertThat(createdProperties()).as(fixed(StreamTables.class)).doesNotContainValue("value");
  }

  @Test
  void analyzerRejectsRandomDefaultAndSetNotNull() {
    assertStillFails(
            ConstraintDdlRule.class,
            () -> plan("CREATE TABLE plain.n (a STRING DEFAULT uuid())").analyzed())
        .hasMessageContaining("INVALID_DEFAULT_VALUE.NON_DETERMINISTIC");
    assertStillFails(
            ConstraintDdlRule.class,
            () -> plan("ALTER TABLE plain.t ALTER COLUMN name SET NOT NULL").analyzed())
        .hasMessageContaining("Cannot change nullable column to non-nullable");
  }

  @Test
  void columnDdlOmitsGeneratedClause() {
    var create =
        (V2CreateTablePlan)
            plan("CREATE TABLE plain.n (a INT, b INT GENERATED ALWAYS AS (a))").analyzed();

    assertThat(create.tableSchema().toDDL())
        .as(fixed(ShowCreateTableRule.class))
        .isEqualTo("a INT,b INT");
  }

  private Map<String, String> createdProperties() {
    PlainCatalog catalog = (PlainCatalog) session.sessionState().catalogManager().catalog("plain");
    assertThat(catalog.created).hasSize(1);
    return catalog.created.get(0).properties();
  }

  private AbstractThrowableAssert<?, Throwable> assertPlanningStillFails(
      Class<?> workaround, String sql) {
    return assertStillFails(workaround, () -> plan(sql).optimizedPlan());
  }

  private static AbstractThrowableAssert<?, Throwable> assertStillFails(
      Class<?> workaround, ThrowingCallable action) {
    Throwable failure = catchThrowable(action);
    assertThat(failure).as(fixed(workaround)).isNotNull();
    return assertThat(failure).as("Spark fails in a different way than before");
  }

  private static String fixed(Class<?> workaround) {
    return "Spark has fixed this bug. Its workaround in "
        + workaround.getSimpleName()
        + " can be removed once the oldest supported Spark version has the fix";
  }

  private static List<DataSourceV2Relation> relations(LogicalPlan plan) {
    return Trees.nodes(plan, DataSourceV2Relation.class);
  }

  /** Returns the first expression of a type in the select list of a query. */
  private <T extends Expression> T find(Class<T> type, String query) {
    return Trees.nodes(plan(query).analyzed().expressions().head(), type).get(0);
  }

  private static Object translate(Expression expression) {
    return new V2ExpressionBuilder(expression, false).build().get();
  }
}
