package io.arrowraft.sql.parser.tree.ddl;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.tree.query.Expr;
import java.util.List;

/**
 * An expression in the definition of a table: a default, a check, a generated column or a key part.
 */
public sealed interface SchemaExpression {
  /** Returns the text without comments, with literals in their standard form. */
  String sql();

  /** Returns all words and quoted names, which include the columns that the expression reads. */
  List<String> identifiers();

  /** Returns the syntax tree, or fails with a syntax error if this is {@link Unrecognized}. */
  Expr tree();

  /** An expression of the grammar. */
  record Parsed(String sql, List<String> identifiers, Expr tree) implements SchemaExpression {
    public Parsed {
      identifiers = List.copyOf(identifiers);
    }
  }

  /** An expression of another server that the grammar lacks; see {@link UnrecognizedClause}. */
  record Unrecognized(String sql, List<String> identifiers, String problem)
      implements SchemaExpression {
    public Unrecognized {
      identifiers = List.copyOf(identifiers);
    }

    @Override
    public Expr tree() {
      throw SqlError.SYNTAX.exception("%s", problem);
    }
  }
}
