package io.arrowraft.sql.parser.tree.query;

/** {@code DO SLEEP(1)}, which evaluates a select list and discards the result. */
public record DoStatement(Query query) implements DataStatement {}
