package io.arrowraft.sql.session;

import io.arrowraft.coprocessor.engine.QueryProfile;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The measurements of one attempt of a statement, for {@code EXPLAIN ANALYZE}. The keys are plans.
 *
 * @param trees the compiled operators, which are not shared with other statements
 * @param routes returns the lines of each query that has started, once it has ended
 */
public record StatementProfile(
    QueryProfile operators, Map<Object, Object> trees, Map<Object, Supplier<List<String>>> routes) {
  public StatementProfile() {
    this(new QueryProfile(System::nanoTime), new IdentityHashMap<>(), new IdentityHashMap<>());
  }
}
