package io.arrowraft.sql.result;

/** The result of a statement: rows, or a number of changed rows. */
public sealed interface StatementResult permits QueryResult, UpdateResult {}
