package io.arrowraft.sql.parser;

import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.text.LiteralValue;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.SyntaxOption;
import io.arrowraft.sql.parser.tree.QualifiedName;
import io.arrowraft.sql.parser.tree.Statement;
import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.sql.parser.tree.query.From;
import io.arrowraft.sql.parser.tree.query.Query;
import io.arrowraft.sql.parser.tree.query.SelectStatement;
import java.util.List;
import java.util.Set;

/** Parses and builds the syntax trees of tests. */
final class ParsedSql {
  private ParsedSql() {}

  static Statement statement(String sql) {
    return MySqlParser.parse(SqlText.parse(sql));
  }

  static Query query(String sql) {
    return ((SelectStatement) statement(sql)).query();
  }

  static Query.Select select(String sql) {
    return (Query.Select) query(sql);
  }

  static Expr expression(String sql, SyntaxOption... options) {
    return MySqlParser.parseExpression(SqlText.parse(sql, Dialect.MYSQL, Set.of(options)));
  }

  static Expr.Name column(String... parts) {
    return new Expr.Name(List.of(parts));
  }

  static Expr number(long value) {
    return new Expr.Constant(new LiteralValue.Int(value));
  }

  static From table(String name) {
    return From.Table.named(QualifiedName.of(name));
  }
}
