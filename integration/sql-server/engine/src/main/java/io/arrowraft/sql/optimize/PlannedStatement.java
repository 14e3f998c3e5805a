package io.arrowraft.sql.optimize;

/** A cached plan. Immutable, and shared by all sessions. */
public sealed interface PlannedStatement permits QueryPlan, SessionQuery, WritePlan {}
