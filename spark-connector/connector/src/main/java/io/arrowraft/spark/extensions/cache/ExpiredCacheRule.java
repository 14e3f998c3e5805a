package io.arrowraft.spark.extensions.cache;

import io.arrowraft.spark.planner.catalyst.Trees;
import java.util.Optional;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.classic.SparkSession;
import org.apache.spark.sql.execution.CacheManager;
import org.apache.spark.sql.execution.CachedData;
import org.apache.spark.sql.execution.CommandExecutionMode;
import org.apache.spark.sql.execution.QueryExecution;
import org.apache.spark.sql.execution.columnar.InMemoryRelation;
import org.apache.spark.sql.execution.columnar.InMemoryRelation$;
import scala.jdk.javaapi.OptionConverters;

/**
 * Refreshes a partially materialized cache whose timestamp has been garbage collected, as {@code
 * REFRESH TABLE} would, and makes the query read the new cache. Otherwise every query that uses the
 * cache would fail because the timestamp is too old, for example after {@code cache()}, {@code
 * show()} and a long pause.
 */
public final class ExpiredCacheRule extends Rule<LogicalPlan> {
  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    return plan.transformUp(
        Trees.everywhere(
            node ->
                node instanceof InMemoryRelation cache && CacheExpiry.hasExpired(cache)
                    ? successor(cache).withOutput(cache.output())
                    : node));
  }

  private static InMemoryRelation successor(InMemoryRelation expired) {
    SparkSession session = expired.cachedPlan().session();
    CacheManager caches = session.sharedState().cacheManager();
    // Another part of this query, or another query, may already have refreshed the cache.
    entryFor(queryOf(expired))
        .filter(entry -> CacheExpiry.hasExpired(entry.cachedRepresentation()))
        .ifPresent(
            entry -> Recache.refreshOrDrop(() -> caches.recacheByPlan(session, entry.plan())));
    QueryExecution query = queryOf(expired);
    return entryFor(query)
        .map(CachedData::cachedRepresentation)
        // The cache entry was dropped. Build a private cache for this query, or report why that
        // fails.
        .orElseGet(() -> InMemoryRelation$.MODULE$.apply(expired.cacheBuilder(), query));
  }

  /** Plans the cached query against the current state of its tables. */
  private static QueryExecution queryOf(InMemoryRelation cache) {
    return cache
        .cachedPlan()
        .session()
        .sessionState()
        .executePlan(cache.cacheBuilder().logicalPlan(), CommandExecutionMode.ALL());
  }

  private static Optional<CachedData> entryFor(QueryExecution query) {
    SparkSession session = query.sparkSession();
    return OptionConverters.toJava(
        session.sharedState().cacheManager().lookupCachedData(session, query.normalized()));
  }
}
