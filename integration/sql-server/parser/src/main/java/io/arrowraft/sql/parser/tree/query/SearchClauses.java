package io.arrowraft.sql.parser.tree.query;

import org.jspecify.annotations.Nullable;

/** The clauses that determine which rows an {@code UPDATE} or {@code DELETE} changes. */
public record SearchClauses(
    WithClause with, From tables, @Nullable Expr where, TrailingClauses trailing) {}
