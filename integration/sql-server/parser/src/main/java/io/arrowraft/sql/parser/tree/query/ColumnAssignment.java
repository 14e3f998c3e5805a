package io.arrowraft.sql.parser.tree.query;

/** {@code column = value} in an {@code UPDATE} or after {@code ON DUPLICATE KEY UPDATE}. */
public record ColumnAssignment(Expr.Name column, Expr value) {}
