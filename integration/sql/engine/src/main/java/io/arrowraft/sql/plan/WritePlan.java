package io.arrowraft.sql.plan;

import io.arrowraft.table.TableSchema;

/**
 * The plan of an {@code INSERT}, {@code REPLACE}, {@code UPDATE} or {@code DELETE}.
 *
 * @param source the query for the rows to write
 */
public record WritePlan(TableSchema target, QueryPlan source) implements PlannedStatement {}
