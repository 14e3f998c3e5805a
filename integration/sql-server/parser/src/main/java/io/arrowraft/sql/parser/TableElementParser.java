package io.arrowraft.sql.parser;

import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.parser.text.Token;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.parser.tree.ddl.CharacterSetClause;
import io.arrowraft.sql.parser.tree.ddl.CollateClause;
import io.arrowraft.sql.parser.tree.ddl.ColumnAttribute;
import io.arrowraft.sql.parser.tree.ddl.ColumnDeclaration;
import io.arrowraft.sql.parser.tree.ddl.ColumnType;
import io.arrowraft.sql.parser.tree.ddl.CommentClause;
import io.arrowraft.sql.parser.tree.ddl.DefaultClause;
import io.arrowraft.sql.parser.tree.ddl.SchemaExpression;
import io.arrowraft.sql.parser.tree.ddl.TableElement;
import io.arrowraft.sql.parser.tree.ddl.UnrecognizedClause;
import io.arrowraft.sql.parser.tree.ddl.VisibilityClause;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Parses the elements of a table. It reads columns, and delegates keys and constraints. */
final class TableElementParser {
  private final DdlReader reader;
  private final TokenCursor in;
  private final ConstraintParser constraints;
  private final SchemaOptionParser options;

  TableElementParser(DdlReader reader) {
    this.reader = reader;
    this.in = reader.cursor();
    this.constraints = new ConstraintParser(reader);
    this.options = new SchemaOptionParser(reader);
  }

  /** Parses an element. A column is never unrecognized as a whole, because rows depend on it. */
  TableElement element() {
    if (!constraints.atConstraint()) {
      return column();
    }
    int start = in.position();
    try {
      TableElement constraint = constraints.ofTable();
      reader.expectEndOfClause();
      return constraint;
    } catch (SqlException failure) {
      UnrecognizedClause skipped = reader.skipClause(start, failure);
      if (constraints.affectsRows(reader.textFrom(start))) {
        throw failure;
      }
      return skipped;
    }
  }

  ColumnDeclaration column() {
    String name = in.identifier();
    ColumnType type = new ColumnTypeParser(reader).type();
    List<ColumnAttribute> attributes = new ArrayList<>();
    while (!reader.atEndOfClause() && !in.at("FIRST") && !in.at("AFTER")) {
      int start = in.position();
      try {
        attributes.add(attribute(name));
      } catch (SqlException failure) {
        attributes.add(reader.skipClause(start, failure));
      }
    }
    return new ColumnDeclaration(name, type, attributes);
  }

  private ColumnAttribute attribute(String column) {
    if (in.at("CONSTRAINT") || in.at("CHECK") || in.at("REFERENCES")) {
      return constraints.ofColumn(column);
    } else if (in.accept("DEFAULT")) {
      return defaultValue();
    } else if (in.accept("ON", "UPDATE")) {
      return new ColumnAttribute.OnUpdate(operand());
    } else if (in.accept("GENERATED", "ALWAYS", "AS") || in.accept("AS")) {
      return new ColumnAttribute.Generated(
          reader.parenthesizedExpression(), in.acceptAny("VIRTUAL", "STORED").equals("STORED"));
    } else if (options.acceptCharacterSet()) {
      return new CharacterSetClause(in.identifierOrString());
    } else if (in.accept("COLLATE")) {
      return new CollateClause(in.identifierOrString());
    } else if (in.accept("COMMENT")) {
      return new CommentClause(in.string());
    } else if (in.accept("SRID")) {
      return new ColumnAttribute.Srid(reader.unsignedInteger());
    }
    return synonym()
        .or(() -> reader.acceptOneOf(ColumnAttribute.Nullability.class))
        .or(() -> reader.acceptOneOf(ColumnAttribute.Flag.class))
        .or(() -> reader.acceptOneOf(VisibilityClause.class))
        .or(options::storageOfElement)
        .orElseThrow(() -> in.error("expected an attribute of the column, such as NOT NULL"));
  }

  /** Parses another spelling of an attribute, such as {@code KEY} for {@code PRIMARY KEY}. */
  private Optional<ColumnAttribute> synonym() {
    if (in.accept("UNIQUE", "KEY")) {
      return Optional.of(ColumnAttribute.Flag.UNIQUE);
    }
    return switch (in.acceptAny("KEY", "ASCII", "UNICODE", "BYTE")) {
      case "KEY" -> Optional.of(ColumnAttribute.Flag.PRIMARY_KEY);
      case "ASCII" -> Optional.of(new CharacterSetClause("latin1"));
      case "UNICODE" -> Optional.of(new CharacterSetClause("ucs2"));
      case "BYTE" -> Optional.of(new CharacterSetClause("binary"));
      default -> Optional.empty();
    };
  }

  /** Parses the value after {@code DEFAULT}. */
  DefaultClause defaultValue() {
    DefaultClause.Form form = formOfDefault();
    return new DefaultClause(form, in.at("(") ? reader.parenthesizedExpression() : operand());
  }

  private DefaultClause.Form formOfDefault() {
    Token first = in.peek(atLiteralPrefix() ? 1 : 0);
    if (in.at("NULL") || in.at("(", "NULL", ")")) {
      return DefaultClause.Form.NULL;
    }
    return switch (first.kind()) {
      case BINARY -> DefaultClause.Form.BYTES;
      case STRING, NUMBER -> DefaultClause.Form.LITERAL;
      default ->
          first.is("TRUE") || first.is("FALSE")
              ? DefaultClause.Form.LITERAL
              : DefaultClause.Form.COMPUTED;
    };
  }

  /**
   * Parses a literal or a call. In {@code DEFAULT 'a' COLLATE c}, the collation is the column's.
   */
  private SchemaExpression operand() {
    int start = in.position();
    if (atLiteralPrefix()) {
      in.next();
    }
    in.next();
    if (in.at("(")) {
      in.parenthesized();
    }
    return reader.expressionFrom(start);
  }

  /** Returns whether a sign, or the type in {@code DATE '2020-01-01'}, is next. */
  private boolean atLiteralPrefix() {
    return in.at("-")
        || in.at("+")
        || ((in.at("DATE") || in.at("TIME") || in.at("TIMESTAMP")) && !in.peek(1).is("("));
  }
}
