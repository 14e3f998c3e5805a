package io.arrowraft.sql.parser;

import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.parser.tree.QualifiedName;
import io.arrowraft.sql.parser.tree.ddl.CheckDeclaration;
import io.arrowraft.sql.parser.tree.ddl.ColumnAttribute;
import io.arrowraft.sql.parser.tree.ddl.CommentClause;
import io.arrowraft.sql.parser.tree.ddl.ForeignKeyDeclaration;
import io.arrowraft.sql.parser.tree.ddl.IndexDeclaration;
import io.arrowraft.sql.parser.tree.ddl.IndexOption;
import io.arrowraft.sql.parser.tree.ddl.SchemaExpression;
import io.arrowraft.sql.parser.tree.ddl.TableElement;
import io.arrowraft.sql.parser.tree.ddl.VisibilityClause;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/** Parses keys, foreign keys and checks. */
final class ConstraintParser {
  private static final Set<String> CONSTRAINTS = Set.of("PRIMARY", "UNIQUE", "FOREIGN", "CHECK");
  private static final Set<String> INDEXES = Set.of("KEY", "INDEX", "FULLTEXT", "SPATIAL");

  private final DdlReader reader;
  private final TokenCursor in;

  ConstraintParser(DdlReader reader) {
    this.reader = reader;
    this.in = reader.cursor();
  }

  /** Returns whether the next element of a table is not a column. */
  boolean atConstraint() {
    String first = in.peek().keyword();
    return first.equals("CONSTRAINT")
        || CONSTRAINTS.contains(first)
        || INDEXES.contains(first)
        || in.at("PERIOD", "FOR");
  }

  /**
   * Returns whether a constraint identifies or changes rows, so that it cannot be left
   * unrecognized.
   */
  boolean affectsRows(SqlText constraint) {
    return new TokenCursor(constraint)
        .rest().stream().anyMatch(token -> token.is("PRIMARY") || token.is("FOREIGN"));
  }

  /** Parses an element such as {@code CONSTRAINT c UNIQUE (a, b)}. */
  TableElement ofTable() {
    Optional<String> name = constraintName();
    if (in.accept("CHECK")) {
      return check(name);
    } else if (in.accept("FOREIGN", "KEY")) {
      return new ForeignKeyDeclaration(
          name, indexName(), reader.list(in::identifier), references());
    }
    IndexDeclaration.Kind kind = in.accept("PRIMARY") ? IndexDeclaration.Kind.PRIMARY : indexKind();
    switch (kind) {
      case PRIMARY -> in.expect("KEY");
      case NON_UNIQUE -> in.expectAny("KEY", "INDEX");
      case UNIQUE, FULLTEXT, SPATIAL -> in.acceptAny("KEY", "INDEX");
    }
    return indexBody(kind, indexName().or(() -> name), indexOptions());
  }

  /** Parses a {@code CHECK} or {@code REFERENCES} clause after the type of a column. */
  ColumnAttribute ofColumn(String column) {
    Optional<String> name = constraintName();
    if (in.accept("CHECK")) {
      return check(name);
    }
    return new ForeignKeyDeclaration(name, Optional.empty(), List.of(column), references());
  }

  private Optional<String> constraintName() {
    return in.accept("CONSTRAINT") && !CONSTRAINTS.contains(in.peek().keyword())
        ? Optional.of(in.identifier())
        : Optional.empty();
  }

  private Optional<String> indexName() {
    return in.at("(") || in.at("USING") ? Optional.empty() : Optional.of(in.identifier());
  }

  /** Consumes the word that may precede {@code INDEX}. */
  IndexDeclaration.Kind indexKind() {
    String word = in.acceptAny("UNIQUE", "FULLTEXT", "SPATIAL");
    return word.isEmpty() ? IndexDeclaration.Kind.NON_UNIQUE : IndexDeclaration.Kind.valueOf(word);
  }

  /** Parses the parts of an index, and the options that follow them. */
  IndexDeclaration indexBody(
      IndexDeclaration.Kind kind, Optional<String> name, List<IndexOption> leadingOptions) {
    List<IndexDeclaration.Part> parts = reader.list(this::keyPart);
    List<IndexOption> options = new ArrayList<>(leadingOptions);
    options.addAll(indexOptions());
    return new IndexDeclaration(kind, name, parts, options);
  }

  List<IndexOption> indexOptions() {
    return reader.repeated(this::indexOption);
  }

  private Optional<IndexOption> indexOption() {
    if (in.accept("USING") || in.accept("TYPE")) {
      return Optional.of(reader.expectOneOf(IndexOption.Structure.class));
    } else if (in.accept("COMMENT")) {
      return Optional.of(new CommentClause(in.string()));
    } else if (in.accept("WITH", "PARSER")) {
      return Optional.of(new IndexOption.WithParser(in.identifier()));
    } else if (reader.acceptOfMariaDb("IGNORED")) {
      return Optional.of(VisibilityClause.INVISIBLE);
    }
    return reader
        .acceptOneOf(VisibilityClause.class)
        .map(IndexOption.class::cast)
        .or(new SchemaOptionParser(reader)::storageOfElement);
  }

  private IndexDeclaration.Part keyPart() {
    if (in.at("(")) {
      return new IndexDeclaration.ExpressionPart(reader.parenthesizedExpression(), descending());
    }
    return new IndexDeclaration.ColumnPart(in.identifier(), prefixLength(), descending());
  }

  private OptionalInt prefixLength() {
    if (!in.accept("(")) {
      return OptionalInt.empty();
    }
    long length = in.integer();
    if (length < 1 || length > Integer.MAX_VALUE) {
      throw in.error("the length of a prefix must be positive");
    }
    in.expect(")");
    return OptionalInt.of((int) length);
  }

  private boolean descending() {
    return in.acceptAny("ASC", "DESC").equals("DESC");
  }

  private CheckDeclaration check(Optional<String> name) {
    SchemaExpression condition = reader.parenthesizedExpression();
    boolean enforced = in.accept("ENFORCED") || !in.accept("NOT", "ENFORCED");
    return new CheckDeclaration(name, condition, enforced);
  }

  private ForeignKeyDeclaration.References references() {
    in.expect("REFERENCES");
    QualifiedName parent = reader.name();
    List<String> columns = reader.list(in::identifier);
    ForeignKeyDeclaration.Match match =
        in.accept("MATCH")
            ? reader.expectOneOf(ForeignKeyDeclaration.Match.class)
            : ForeignKeyDeclaration.Match.SIMPLE;
    if (in.at("ON", "UPDATE")) {
      ForeignKeyDeclaration.Action onUpdate = actionOn("UPDATE");
      return new ForeignKeyDeclaration.References(
          parent, columns, match, actionOn("DELETE"), onUpdate);
    }
    return new ForeignKeyDeclaration.References(
        parent, columns, match, actionOn("DELETE"), actionOn("UPDATE"));
  }

  private ForeignKeyDeclaration.Action actionOn(String event) {
    return in.accept("ON", event)
        ? reader.expectOneOf(ForeignKeyDeclaration.Action.class)
        : ForeignKeyDeclaration.Action.NO_ACTION;
  }
}
