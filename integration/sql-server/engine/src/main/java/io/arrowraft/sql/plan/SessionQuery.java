package io.arrowraft.sql.plan;

import java.util.List;
import java.util.Optional;

/**
 * A query that leaves results in the session.
 *
 * @param total for {@code SQL_CALC_FOUND_ROWS}, counts the rows without the limit
 * @param into the variables that receive the row instead of the client; an empty list for {@code
 *     DO}
 */
public record SessionQuery(QueryPlan rows, Optional<QueryPlan> total, Optional<List<String>> into)
    implements PlannedStatement {}
