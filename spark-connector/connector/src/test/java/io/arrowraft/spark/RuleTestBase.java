package io.arrowraft.spark;

import static org.assertj.core.api.Assertions.assertThat;

import com.holdenkarau.spark.testing.JavaDataFrameSuiteBase;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.scan.ScanRelations;
import io.arrowraft.spark.planner.scan.TikvScan;
import io.arrowraft.testkit.SparkTestDefaults;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.parser.ParseException;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.classic.SparkSession;
import org.apache.spark.sql.execution.CommandExecutionMode;
import org.apache.spark.sql.execution.QueryExecution;
import org.apache.spark.sql.execution.SparkPlan;
import org.apache.spark.sql.execution.datasources.v2.BatchScanExec;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Base class for tests of single rules. Spark builds the input plans over the tables of {@link
 * ShopTables} in a {@link FakeTikvCluster}; no Spark job runs. Each test has a new session.
 */
@ExtendWith(SparkTestDefaults.class)
public abstract class RuleTestBase extends JavaDataFrameSuiteBase {
  protected FakeTikvCluster cluster;
  protected SparkSession session;

  @Override
  public boolean enableHiveSupport() {
    return false;
  }

  @BeforeEach
  protected void openSession() {
    runBefore();
    String address = getClass().getSimpleName() + ":2379";
    cluster = FakeTikvCluster.at(address);
    ShopTables.open(cluster);
    session = (SparkSession) spark().newSession();
    SparkSession.setActiveSession(session);
    session.conf().set("spark.sql.catalog.shop", FakeCatalog.class.getName());
    session.conf().set("spark.sql.catalog.shop.pd.addresses", address);
    session.conf().set("spark.sql.codegen.wholeStage", "false");
    session.conf().set("spark.sql.codegen.factoryMode", "NO_CODEGEN");
    session.sql("USE shop.shop");
  }

  @AfterAll
  protected static void stopSpark() {
    SparkSession.clearActiveSession();
    runAfterClass();
  }

  protected void option(String name, String value) {
    session.conf().set("spark.datasource.tikv." + name, value);
  }

  protected QueryExecution plan(String sql) {
    try {
      return session
          .sessionState()
          .executePlan(
              session.sessionState().sqlParser().parsePlan(sql), CommandExecutionMode.SKIP());
    } catch (ParseException invalid) {
      throw new IllegalArgumentException(sql, invalid);
    }
  }

  /** Returns the optimized plan without the connector's final rules. */
  protected LogicalPlan input(String sql) {
    String excluded = "spark.sql.optimizer.excludedRules";
    session
        .conf()
        .set(
            excluded,
            Trees.list(session.experimental().extraOptimizations()).stream()
                .map(Rule::ruleName)
                .collect(Collectors.joining(",")));
    LogicalPlan plan = plan(sql).optimizedPlan();
    session.conf().unset(excluded);
    return plan;
  }

  /** Applies a rule as Spark does, until the plan no longer changes. */
  protected static LogicalPlan applied(Rule<LogicalPlan> rule, LogicalPlan input) {
    LogicalPlan output = rule.apply(rule.apply(input));
    assertThat(rule.apply(output)).as("a fixed point of %s", rule.ruleName()).isEqualTo(output);
    assertThat(output.schema().catalogString()).isEqualTo(input.schema().catalogString());
    return output;
  }

  protected static List<TikvScan> scans(LogicalPlan plan) {
    return ScanRelations.scansOf(plan);
  }

  /** Describes the scans of a table that remain when Spark has reused exchanges and subqueries. */
  protected List<String> scansThatRun(String table, String sql) {
    session.conf().set("spark.sql.adaptive.enabled", false);
    SparkPlan physical = plan(sql).executedPlan();
    return Stream.concat(Stream.of(physical), Trees.list(physical.subqueriesAll()).stream())
        .flatMap(part -> Trees.nodes(part, BatchScanExec.class).stream())
        .filter(scan -> scan.table().name().endsWith(table))
        .map(scan -> scan.scan().description())
        .toList();
  }

  /** Returns the description of the only scan of a table. */
  protected static String scanOf(String table, LogicalPlan plan) {
    List<TikvScan> found =
        scans(plan).stream()
            .filter(scan -> scan.schema().tableName().name().equals(table))
            .toList();
    assertThat(found).as("scans of %s in %s", table, plan).hasSize(1);
    return found.get(0).description();
  }
}
