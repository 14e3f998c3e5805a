package io.arrowraft.spark;

import io.arrowraft.spark.analyze.AnalyzeStrategy;
import io.arrowraft.spark.optimizer.HeaderAnswerRule;
import io.arrowraft.spark.optimizer.JoinKeysRule;
import io.arrowraft.spark.optimizer.NestedPruningRule;
import io.arrowraft.spark.optimizer.PushDownRule;
import io.arrowraft.spark.optimizer.RecursionRule;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.sql.ExperimentalMethods;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.execution.SparkStrategy;
import scala.jdk.javaapi.CollectionConverters;

/**
 * The connector's rules for the end of a session's optimizer. Extensions have no place there, so a
 * catalog adds them when it is first used.
 */
final class FinalRules {
  private FinalRules() {}

  /** Sees to it that a session has each of them once; one timestamp comes before all that read. */
  static void addTo(SparkSession session) {
    if (!(session instanceof org.apache.spark.sql.classic.SparkSession classic)) {
      return;
    }
    ExperimentalMethods methods = classic.experimental();
    synchronized (methods) {
      add(methods, new NestedPruningRule());
      if (LateSessionRule.isLate(classic)) {
        add(methods, new LateSessionRule());
        addAnalyze(methods);
      }
      add(methods, new PushDownRule());
      add(methods, new HeaderAnswerRule());
      add(methods, new JoinKeysRule());
      add(methods, new RecursionRule());
    }
  }

  private static void addAnalyze(ExperimentalMethods methods) {
    List<SparkStrategy> strategies =
        new ArrayList<>(CollectionConverters.asJava(methods.extraStrategies()));
    if (strategies.stream().noneMatch(AnalyzeStrategy.class::isInstance)) {
      strategies.add(new AnalyzeStrategy());
      methods.extraStrategies_$eq(CollectionConverters.asScala(strategies).toList());
    }
  }

  private static void add(ExperimentalMethods methods, Rule<LogicalPlan> rule) {
    if (!LateSessionRule.has(methods.extraOptimizations(), rule.getClass())) {
      List<Rule<LogicalPlan>> rules =
          new ArrayList<>(CollectionConverters.asJava(methods.extraOptimizations()));
      rules.add(rule);
      methods.extraOptimizations_$eq(CollectionConverters.asScala(rules).toList());
    }
  }
}
