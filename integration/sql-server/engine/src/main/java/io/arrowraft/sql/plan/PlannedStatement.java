package io.arrowraft.sql.plan;

/** A cached plan. Immutable, and shared by all sessions. */
public sealed interface PlannedStatement permits QueryPlan, SessionQuery, WritePlan {}
