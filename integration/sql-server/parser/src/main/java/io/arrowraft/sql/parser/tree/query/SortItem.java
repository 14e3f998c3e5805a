package io.arrowraft.sql.parser.tree.query;

/** A key of {@code ORDER BY}, such as {@code price DESC}. */
public record SortItem(Expr key, boolean ascending) {}
