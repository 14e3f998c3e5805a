package io.arrowraft.sql.bind.mysql;

import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;

/** Rows with the names of their columns. */
record Relation(LogicalPlan plan, FromColumns columns) {}
