package io.arrowraft.sql.parser.tree.command;

import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.tree.query.Expr;
import java.util.List;
import java.util.Optional;

/**
 * An expression within a command, such as the right side of {@code SET @total = @total + ?}.
 *
 * <p>The node retains its text because plans are cached by their text: a command that evaluates the
 * expression as part of a query plans that query only once.
 *
 * @param tree present in MySQL's dialect, unless it depends on an argument, as with {@code LIMIT
 *     ?}. In Spark's dialect, whose expressions only Spark parses, it is present for a literal
 * @param text the expression as it was written, with its placeholders numbered from 0
 * @param firstPlaceholder the index of its first placeholder in the statement; 0 if it has none
 */
public record EmbeddedExpression(Optional<Expr> tree, SqlText text, int firstPlaceholder) {

  /** Returns the arguments of this expression's placeholders, given the statement's arguments. */
  public <T> List<T> ownArguments(List<T> statementArguments) {
    return statementArguments.subList(firstPlaceholder, firstPlaceholder + text.placeholders());
  }
}
