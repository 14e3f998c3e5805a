package io.arrowraft.sql.command.ddl;

import static io.arrowraft.sql.command.ddl.DdlCommands.unsupported;

import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.command.ddl.TableElement.Attributes;
import io.arrowraft.sql.command.ddl.TableElement.ColumnSpec;
import io.arrowraft.sql.command.ddl.TableElement.ConditionSpec;
import io.arrowraft.sql.command.ddl.TableElement.ForeignKeySpec;
import io.arrowraft.sql.command.ddl.TableElement.IndexSpec;
import io.arrowraft.sql.command.ddl.TableElement.PrimaryKeySpec;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.expression.collation.name.MySqlCollations;
import io.arrowraft.sql.parser.StatementParser;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.table.TableConstraint.ReferentialAction;
import io.arrowraft.table.TableConstraint.ReferentialActions;
import io.arrowraft.table.collation.Collation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.TimestampNTZType;
import org.apache.spark.sql.types.TimestampType;

/** Parses the columns, keys and constraints of one statement in MySQL's syntax. */
final class MySqlElements {
  private static final Set<String> CONSTRAINTS = Set.of("PRIMARY", "UNIQUE", "FOREIGN", "CHECK");
  private static final Set<String> INDEXES = Set.of("KEY", "INDEX", "FULLTEXT", "SPATIAL");
  private static final Set<String> STORAGE_ATTRIBUTES =
      Set.of(
          "COLUMN_FORMAT",
          "STORAGE",
          "KEY_BLOCK_SIZE",
          "ENGINE_ATTRIBUTE",
          "SECONDARY_ENGINE_ATTRIBUTE");

  private final SqlText text;
  private final TokenCursor in;
  private final Consumer<String> warnings;

  MySqlElements(SqlText text, TokenCursor in, Consumer<String> warnings) {
    this.text = text;
    this.in = in;
    this.warnings = warnings;
  }

  /** Parses a list of elements in parentheses. */
  List<TableElement> list() {
    in.expect("(");
    List<TableElement> all =
        in.commaSeparated(this::element).stream().flatMap(List::stream).toList();
    in.expect(")");
    return all;
  }

  /** Returns an element, followed by its inline constraints if it is a column. */
  List<TableElement> element() {
    String first = in.peek().keyword();
    if (!first.equals("CONSTRAINT") && !CONSTRAINTS.contains(first) && !INDEXES.contains(first)) {
      return column();
    }
    Optional<String> symbol = constraintName();
    if (in.accept("CHECK")) {
      return List.of(check(symbol));
    } else if (in.accept("FOREIGN", "KEY")) {
      Optional<String> index = indexName();
      return List.of(references(symbol, index, names()));
    } else if (in.accept("PRIMARY", "KEY")) {
      indexName();
      return List.of(primaryKey());
    }
    boolean unique = indexKind();
    if (in.acceptAny("KEY", "INDEX").isEmpty() && !unique) {
      throw in.error("expected PRIMARY KEY, UNIQUE, FOREIGN KEY or CHECK");
    }
    return List.of(index(indexName().or(() -> symbol), unique));
  }

  private Optional<String> constraintName() {
    return in.accept("CONSTRAINT") && !CONSTRAINTS.contains(in.peek().keyword())
        ? Optional.of(in.identifier())
        : Optional.empty();
  }

  /** Consumes the word that may precede {@code INDEX}, and returns whether it is {@code UNIQUE}. */
  boolean indexKind() {
    if (in.at("FULLTEXT") || in.at("SPATIAL")) {
      throw unsupported("A " + in.peek().keyword() + " index");
    }
    return in.accept("UNIQUE");
  }

  private Optional<String> indexName() {
    Optional<String> name =
        in.at("(") || in.at("USING") ? Optional.empty() : Optional.of(in.identifier());
    indexOptions();
    return name;
  }

  /** Skips the options of an index, none of which affects a result. */
  void indexOptions() {
    while (true) {
      if (!in.acceptAny("USING", "TYPE").isEmpty()) {
        in.expectAny("BTREE", "HASH");
      } else if (in.accept("COMMENT")) {
        if (!in.string().isEmpty()) {
          warnings.accept("The comment of the index is not stored.");
        }
      } else if (in.accept("INVISIBLE")) {
        warnings.accept("INVISIBLE is ignored: queries can use every index.");
      } else if (!in.accept("VISIBLE") && !skipStorageAttribute()) {
        return;
      }
    }
  }

  private boolean skipStorageAttribute() {
    if (!STORAGE_ATTRIBUTES.contains(in.peek().keyword())) {
      return false;
    }
    in.next();
    in.accept("=");
    in.next();
    return true;
  }

  /** A column of a key. The length is that of its prefix, or 0 for the whole value. */
  private record KeyPart(String column, long length, boolean descending) {}

  private List<KeyPart> keyParts() {
    in.expect("(");
    List<KeyPart> parts = in.commaSeparated(this::keyPart);
    in.expect(")");
    indexOptions();
    return parts;
  }

  private KeyPart keyPart() {
    if (in.at("(")) {
      throw SqlError.UNSUPPORTED.exception(
          "An index on an expression is not supported. Index a generated column instead.");
    }
    String column = in.identifier();
    long length = 0;
    if (in.accept("(")) {
      length = in.integer();
      if (length < 1 || length > Integer.MAX_VALUE) {
        throw in.error("the length of a prefix must be positive");
      }
      in.expect(")");
    }
    return new KeyPart(column, length, in.acceptAny("ASC", "DESC").equals("DESC"));
  }

  private TableElement primaryKey() {
    List<KeyPart> parts = keyParts();
    if (parts.stream().anyMatch(part -> part.length() != 0)) {
      throw SqlError.UNSUPPORTED.exception(
          "A primary key on a prefix is not supported. Use the whole column, or a UNIQUE key.");
    }
    return new PrimaryKeySpec(parts.stream().map(KeyPart::column).toList());
  }

  /** Parses the columns and options of an index. */
  TableElement index(Optional<String> name, boolean unique) {
    List<KeyPart> parts = keyParts();
    return new IndexSpec(
        name,
        unique,
        parts.stream()
            .map(part -> part.column() + (part.length() != 0 ? "(" + part.length() + ")" : ""))
            .toList(),
        parts.stream().filter(KeyPart::descending).map(KeyPart::column).toList());
  }

  private List<String> names() {
    in.expect("(");
    List<String> names = in.commaSeparated(in::identifier);
    in.expect(")");
    return names;
  }

  private TableElement check(Optional<String> name) {
    Expr condition = parenthesized();
    boolean enforced = in.accept("ENFORCED") || !in.accept("NOT", "ENFORCED");
    return new ConditionSpec(name, condition, enforced);
  }

  private TableElement references(
      Optional<String> name, Optional<String> index, List<String> columns) {
    in.expect("REFERENCES");
    List<String> parent = in.qualifiedName();
    List<String> parentColumns = names();
    if (in.accept("MATCH") && !in.accept("SIMPLE")) {
      throw unsupported("MATCH " + in.expectAny("FULL", "PARTIAL"));
    }
    Optional<ReferentialAction> onDelete = action("DELETE");
    ReferentialAction onUpdate = action("UPDATE").orElse(ReferentialAction.NO_ACTION);
    return new ForeignKeySpec(
        name,
        index,
        columns,
        parent,
        parentColumns,
        new ReferentialActions(
            onDelete.or(() -> action("DELETE")).orElse(ReferentialAction.NO_ACTION), onUpdate));
  }

  private Optional<ReferentialAction> action(String event) {
    if (!in.accept("ON", event)) {
      return Optional.empty();
    } else if (in.at("SET", "DEFAULT")) {
      throw unsupported("The foreign key action SET DEFAULT");
    } else if (in.accept("SET", "NULL")) {
      return Optional.of(ReferentialAction.SET_NULL);
    }
    return Optional.of(
        in.accept("NO", "ACTION")
            ? ReferentialAction.NO_ACTION
            : ReferentialAction.valueOf(in.expectAny("RESTRICT", "CASCADE")));
  }

  private Expr parenthesized() {
    int start = in.position();
    in.parenthesized();
    return expressionFrom(start);
  }

  private Expr expressionFrom(int start) {
    return StatementParser.expression(text.range(start, in.position()));
  }

  /** Parses a literal, a call or an expression in parentheses. Returns empty for NULL. */
  Optional<Expr> defaultValue() {
    if (in.accept("NULL") || in.accept("(", "NULL", ")")) {
      return Optional.empty();
    }
    return Optional.of(in.at("(") ? parenthesized() : operand());
  }

  /** Parses a literal or a call. What follows, such as {@code COLLATE}, belongs to the column. */
  private Expr operand() {
    int start = in.position();
    in.acceptAny("-", "+", "DATE", "TIME", "TIMESTAMP");
    in.next();
    if (in.at("(")) {
      in.parenthesized();
    }
    return expressionFrom(start);
  }

  /** Returns a column, followed by its inline constraints. */
  List<TableElement> column() {
    return new ColumnParser(in.identifier()).parse();
  }

  /** Collects the attributes of one column, which may be given in any order. */
  private final class ColumnParser {
    private final String name;
    private final List<TableElement> constraints = new ArrayList<>();
    private boolean nullable = true;
    private boolean defaultsToNull;
    private boolean primary;
    private boolean unique;
    private boolean autoIncrement;
    private boolean updatesTime;
    private Optional<Expr> defaultValue = Optional.empty();
    private Optional<Expr> generatedAs = Optional.empty();
    private Optional<String> characterSet = Optional.empty();
    private Optional<String> collation = Optional.empty();
    private Optional<String> comment = Optional.empty();

    ColumnParser(String name) {
      this.name = name;
    }

    List<TableElement> parse() {
      boolean serial = in.at("SERIAL");
      boolean sparkType =
          text.dialect() == Dialect.SPARK
              && (in.at("BOOLEAN") || (in.at("BINARY") && !in.peek(1).is("(")));
      Optional<DeclaredType> declared = sparkType ? Optional.empty() : MySqlTypes.parse(in);
      DataType type =
          declared.flatMap(DeclaredType::sparkType).orElseGet(() -> MySqlTypes.sparkType(in));
      while (true) {
        if (in.accept("SERIAL", "DEFAULT", "VALUE")) {
          serial = true;
        } else if (!valueAttribute() && !constraintAttribute() && !otherAttribute()) {
          break;
        }
      }
      autoIncrement |= serial;
      if (defaultsToNull && !nullable && !autoIncrement) {
        throw StoredValues.invalidDefault(name, null);
      } else if (updatesTime
          && !(type instanceof TimestampType || type instanceof TimestampNTZType)) {
        throw invalidOnUpdate();
      }
      List<TableElement> all = new ArrayList<>();
      all.add(
          new ColumnSpec(
              name,
              type,
              declared,
              new Attributes(
                  nullable,
                  defaultValue,
                  generatedAs,
                  autoIncrement,
                  updatesTime,
                  MySqlCollations.declared(characterSet, collation),
                  comment)));
      if (primary) {
        all.add(new PrimaryKeySpec(List.of(name)));
      }
      if (unique || (serial && !primary)) {
        all.add(new IndexSpec(Optional.empty(), true, List.of(name)));
      }
      all.addAll(constraints);
      return all;
    }

    private boolean valueAttribute() {
      if (in.accept("DEFAULT")) {
        defaultValue = defaultValue();
        defaultsToNull = defaultValue.isEmpty();
      } else if (in.accept("AUTO_INCREMENT")) {
        autoIncrement = true;
      } else if (in.accept("ON", "UPDATE")) {
        updatesTime = true;
        if (!MySqlExpressions.isCurrentTime(operand())) {
          throw invalidOnUpdate();
        }
      } else if (in.accept("GENERATED", "ALWAYS", "AS") || in.accept("AS")) {
        generatedAs = Optional.of(parenthesized());
        in.acceptAny("VIRTUAL", "STORED");
      } else {
        return false;
      }
      return true;
    }

    private SqlException invalidOnUpdate() {
      return SqlError.INVALID_ON_UPDATE.exception(
          "Invalid ON UPDATE clause for '%s' column. Only a DATETIME or TIMESTAMP column can have one, and its value must be CURRENT_TIMESTAMP.",
          name);
    }

    private boolean constraintAttribute() {
      if (in.accept("NOT", "NULL") || in.accept("NULL")) {
        nullable = !in.peek(-2).is("NOT");
      } else if (in.accept("PRIMARY", "KEY") || in.accept("KEY")) {
        primary = true;
      } else if (in.accept("UNIQUE")) {
        in.accept("KEY");
        unique = true;
      } else if (in.at("CONSTRAINT") || in.at("CHECK") || in.at("REFERENCES")) {
        Optional<String> symbol = constraintName();
        constraints.add(
            in.accept("CHECK")
                ? check(symbol)
                : references(symbol, Optional.empty(), List.of(name)));
      } else {
        return false;
      }
      return true;
    }

    private boolean otherAttribute() {
      if (in.accept("CHARSET") || in.accept("CHARACTER", "SET") || in.accept("CHAR", "SET")) {
        characterSet = Optional.of(in.identifierOrString());
        characterSet.flatMap(MySqlTypes::characterSetWarning).ifPresent(warnings);
      } else if (in.accept("COLLATE")) {
        collation = Optional.of(in.identifierOrString());
      } else if (in.accept("BINARY")) {
        collation = Optional.of(Collation.UTF8MB4_BIN.sqlName());
      } else if (in.accept("COMMENT")) {
        comment = Optional.of(in.string()).filter(given -> !given.isEmpty());
      } else if (in.at("INVISIBLE")) {
        throw unsupported("An invisible column");
      } else {
        return in.accept("VISIBLE") || skipStorageAttribute();
      }
      return true;
    }
  }
}
