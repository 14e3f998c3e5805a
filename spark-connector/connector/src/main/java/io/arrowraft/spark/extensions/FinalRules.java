package io.arrowraft.spark.extensions;

import io.arrowraft.spark.catalog.StagedTikvTable;
import io.arrowraft.spark.catalog.TikvTable;
import io.arrowraft.spark.cluster.ExtensionsMarker;
import io.arrowraft.spark.extensions.cache.ExpiredCacheRule;
import io.arrowraft.spark.extensions.cache.RecacheStrategy;
import io.arrowraft.spark.extensions.optimizer.AlignedRangesRule;
import io.arrowraft.spark.extensions.optimizer.ChunkHeaderAggregateRule;
import io.arrowraft.spark.extensions.optimizer.DriverQueryRule;
import io.arrowraft.spark.extensions.optimizer.EagerAggregationRule;
import io.arrowraft.spark.extensions.optimizer.JoinKeysRule;
import io.arrowraft.spark.extensions.optimizer.MergeSubqueriesRule;
import io.arrowraft.spark.extensions.optimizer.NestedPruningRule;
import io.arrowraft.spark.extensions.optimizer.PushedPipelineExec;
import io.arrowraft.spark.extensions.optimizer.StoreJoinRule;
import io.arrowraft.spark.extensions.workarounds.FieldLengthsRule;
import io.arrowraft.spark.extensions.workarounds.RecursionRule;
import io.arrowraft.spark.extensions.workarounds.ShowViewsRule;
import io.arrowraft.spark.extensions.workarounds.TableCreationRule;
import io.arrowraft.spark.extensions.workarounds.TruncateRule;
import io.arrowraft.spark.extensions.write.OmittedColumnsCheck;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.optimizer.PushDownRule;
import io.arrowraft.spark.planner.optimizer.VariantExtractionRule;
import java.util.stream.Stream;
import org.apache.spark.sql.ExperimentalMethods;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.connector.catalog.Table;
import org.apache.spark.sql.execution.SparkStrategy;
import scala.collection.immutable.Seq;

/**
 * Registers the rules that run last in a session's optimizer and the strategies that run first in
 * its planner. A catalog registers them whenever it loads a table, because Spark has no extension
 * point at the end of the optimizer and some sessions have no extensions.
 */
public final class FinalRules {
  private FinalRules() {}

  /**
   * Adds each rule and strategy to the session if it is missing. The rule that assigns the shared
   * timestamp precedes all rules that read from the cluster.
   */
  public static void addTo(SparkSession session) {
    if (!(session instanceof org.apache.spark.sql.classic.SparkSession classic)) {
      return;
    }
    ExperimentalMethods methods = classic.experimental();
    synchronized (methods) {
      add(methods, new NestedPruningRule());
      if (ExtensionsMarker.isMissingFrom(classic)) {
        add(methods, new LateSessionRule());
        add(methods, new LateSessionCheck());
        add(methods, new OmittedColumnsCheck());
        add(methods, new AnalyzeStrategy());
      }
      add(methods, new RecacheStrategy(FinalRules::isConnectorTable));
      add(methods, new ExpiredCacheRule());
      add(methods, new TargetReadsRule());
      add(methods, new CollatedUpsertRule());
      add(methods, new TableCreationRule());
      add(methods, new TruncateRule());
      add(methods, new FieldLengthsRule.Check());
      add(methods, new ShowViewsRule());
      add(methods, new PushDownRule());
      add(methods, new VariantExtractionRule());
      add(methods, new ChunkHeaderAggregateRule());
      add(methods, new DriverQueryRule());
      add(methods, new MergeSubqueriesRule());
      add(methods, new StoreJoinRule());
      add(methods, new PushedPipelineExec.Strategy());
      add(methods, new EagerAggregationRule());
      add(methods, new JoinKeysRule());
      add(methods, new RecursionRule());
      add(methods, new AlignedRangesRule());
    }
  }

  private static boolean isConnectorTable(Table table) {
    return table instanceof TikvTable
        || table instanceof StagedTikvTable
        || table instanceof TruncateRule.Target;
  }

  private static void add(ExperimentalMethods methods, SparkStrategy strategy) {
    methods.extraStrategies_$eq(with(methods.extraStrategies(), strategy));
  }

  private static void add(ExperimentalMethods methods, Rule<LogicalPlan> rule) {
    methods.extraOptimizations_$eq(with(methods.extraOptimizations(), rule));
  }

  private static <T> Seq<T> with(Seq<T> present, T added) {
    return present.exists(added.getClass()::isInstance)
        ? present
        : Trees.seq(Stream.concat(Trees.list(present).stream(), Stream.of(added)).toList());
  }
}
