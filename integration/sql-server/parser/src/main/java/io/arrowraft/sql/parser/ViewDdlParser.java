package io.arrowraft.sql.parser;

import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.parser.tree.QualifiedName;
import io.arrowraft.sql.parser.tree.ddl.AlterView;
import io.arrowraft.sql.parser.tree.ddl.CommentClause;
import io.arrowraft.sql.parser.tree.ddl.CreateMode;
import io.arrowraft.sql.parser.tree.ddl.CreateView;
import io.arrowraft.sql.parser.tree.ddl.DdlStatement;
import io.arrowraft.sql.parser.tree.ddl.DropViews;
import io.arrowraft.sql.parser.tree.ddl.RenameView;
import io.arrowraft.sql.parser.tree.ddl.SchemaOption;
import io.arrowraft.sql.parser.tree.ddl.ViewClauses;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Parses one statement about views. The cursor is located before {@code SQL SECURITY} or {@code
 * VIEW}.
 */
final class ViewDdlParser {
  private final DdlReader reader;
  private final TokenCursor in;
  private Dialect queryDialect;

  ViewDdlParser(DdlReader reader) {
    this.reader = reader;
    this.in = reader.cursor();
    this.queryDialect = in.text().dialect();
  }

  static boolean isAt(TokenCursor in) {
    return in.at("VIEW") || in.at("SQL", "SECURITY");
  }

  CreateView create(CreateMode ofVerb) {
    Optional<ViewClauses.Security> security = security();
    in.expect("VIEW");
    return new CreateView(reader.ifNotExists(ofVerb), reader.name(), clauses(security), query());
  }

  DdlStatement alter() {
    Optional<ViewClauses.Security> security = security();
    in.expect("VIEW");
    QualifiedName name = reader.name();
    if (in.accept("RENAME", "TO")) {
      return new RenameView(name, reader.name());
    }
    return new AlterView(
        name, clauses(security), in.atEnd() ? Optional.empty() : Optional.of(query()));
  }

  DropViews drop() {
    in.expect("VIEW");
    boolean ifExists = in.accept("IF", "EXISTS");
    List<QualifiedName> names = in.commaSeparated(reader::name);
    in.acceptAny("CASCADE", "RESTRICT");
    return new DropViews(names, ifExists);
  }

  private Optional<ViewClauses.Security> security() {
    return in.accept("SQL", "SECURITY")
        ? Optional.of(reader.expectOneOf(ViewClauses.Security.class))
        : Optional.empty();
  }

  private ViewClauses clauses(Optional<ViewClauses.Security> security) {
    List<ViewClauses.ViewColumn> columns = in.at("(") ? reader.list(this::column) : List.of();
    List<SchemaOption> options = new ArrayList<>();
    Optional<ViewClauses.SchemaMode> schemaMode = Optional.empty();
    while (!in.atEnd() && !in.at("AS")) {
      if (in.accept("COMMENT")) {
        options.add(new CommentClause(in.string()));
      } else if (in.accept("LANGUAGE", "SPARK")) {
        queryDialect = Dialect.SPARK;
      } else if (in.accept("WITH", "SCHEMA")) {
        schemaMode = Optional.of(reader.expectOneOf(ViewClauses.SchemaMode.class));
      } else {
        options.addAll(new SchemaOptionParser(reader).tableProperties());
      }
    }
    return new ViewClauses(columns, options, security, schemaMode);
  }

  private ViewClauses.ViewColumn column() {
    return new ViewClauses.ViewColumn(
        in.identifier(), in.accept("COMMENT") ? Optional.of(in.string()) : Optional.empty());
  }

  private SqlText query() {
    in.expect("AS");
    int start = in.position();
    int end = start;
    while (!in.atEnd() && !acceptCheckOption()) {
      in.next();
      end = in.position();
    }
    return in.textBetween(start, end).in(queryDialect);
  }

  /** The clause restricts writes, which no view accepts. */
  private boolean acceptCheckOption() {
    return in.accept("WITH", "CHECK", "OPTION")
        || in.accept("WITH", "CASCADED", "CHECK", "OPTION")
        || in.accept("WITH", "LOCAL", "CHECK", "OPTION");
  }
}
