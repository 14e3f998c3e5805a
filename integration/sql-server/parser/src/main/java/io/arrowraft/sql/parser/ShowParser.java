package io.arrowraft.sql.parser;

import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.text.Token;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.parser.tree.QualifiedName;
import io.arrowraft.sql.parser.tree.command.ShowStatement;
import io.arrowraft.sql.parser.tree.command.ShowStatement.DatabaseObjects;
import io.arrowraft.sql.parser.tree.command.ShowStatement.Filter;
import io.arrowraft.sql.parser.tree.command.ShowStatement.Report;
import io.arrowraft.sql.parser.tree.command.ShowStatement.ServerObjects;
import io.arrowraft.sql.parser.tree.command.ShowStatement.Severity;
import io.arrowraft.sql.parser.tree.command.ShowStatement.TableObjects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/** Parses {@code SHOW}, after its first word. */
final class ShowParser {

  /** The second words of the {@code SHOW} statements that only Spark's parser knows. */
  private static final Set<String> SPARK_SUBJECTS =
      Set.of(
          "ALL", "CATALOGS", "COLLATIONS", "CURRENT", "FUNCTIONS", "PROCEDURES", "SYSTEM", "USER");

  private ShowParser() {}

  /** Returns whether a statement starts with {@code SHOW}, but is DDL or belongs to Spark. */
  static boolean belongsToAnotherParser(TokenCursor in) {
    if (!in.at("SHOW")) {
      return false;
    }
    boolean isSparks =
        SPARK_SUBJECTS.contains(in.peek(1).keyword()) || in.at("SHOW", "TABLE", "EXTENDED");
    return in.at("SHOW", "PARTITIONS") || (isSparks && in.text().dialect() == Dialect.SPARK);
  }

  static ShowStatement show(TokenCursor in) {
    if (in.accept("COUNT", "(", "*", ")")) {
      return new ShowStatement.ConditionCount(severity(in));
    }
    if (in.at("WARNINGS") || in.at("ERRORS")) {
      return conditions(in);
    }
    if (in.accept("CREATE")) {
      return definition(in);
    }
    if (in.accept("TBLPROPERTIES")) {
      return properties(in);
    }
    Optional<Report.Kind> report = CommandParts.acceptConstant(in, Report.Kind.values());
    return report.isPresent() ? new Report(report.get()) : listing(in);
  }

  private static Severity severity(TokenCursor in) {
    return in.expectAny("WARNINGS", "ERRORS").equals("ERRORS") ? Severity.ERROR : Severity.WARNING;
  }

  /** Parses {@code WARNINGS [LIMIT [offset,] count]}. */
  private static ShowStatement conditions(TokenCursor in) {
    Severity minimum = severity(in);
    if (!in.accept("LIMIT")) {
      return new ShowStatement.Conditions(minimum, 0, OptionalLong.empty());
    }
    long offset = 0;
    long count = Math.max(0, in.integer());
    if (in.accept(",")) {
      offset = count;
      count = Math.max(0, in.integer());
    }
    return new ShowStatement.Conditions(minimum, offset, OptionalLong.of(count));
  }

  private static ShowStatement definition(TokenCursor in) {
    return switch (in.expectAny("TABLE", "VIEW", "DATABASE", "SCHEMA")) {
      case "TABLE" -> new ShowStatement.TableDefinition(CommandParts.tableName(in));
      case "VIEW" -> new ShowStatement.ViewDefinition(CommandParts.tableName(in));
      default -> {
        boolean ifNotExists = in.accept("IF", "NOT", "EXISTS");
        yield new ShowStatement.DatabaseDefinition(in.identifier(), ifNotExists);
      }
    };
  }

  /** The key is a string, or unquoted as in {@code SHOW TBLPROPERTIES t (owner.team)}. */
  private static ShowStatement properties(TokenCursor in) {
    QualifiedName table = CommandParts.tableName(in);
    Optional<String> key =
        in.at("(")
            ? Optional.of(
                in.parenthesized().stream().map(Token::text).collect(Collectors.joining()))
            : Optional.empty();
    return new ShowStatement.TableProperties(table, key);
  }

  private static ShowStatement listing(TokenCursor in) {
    boolean global = in.acceptAny("GLOBAL", "SESSION", "LOCAL").equals("GLOBAL");
    // EXTENDED adds the columns and indexes that InnoDB hides, and is not retained.
    in.accept("EXTENDED");
    boolean full = in.accept("FULL");
    in.accept("STORAGE");
    Token start = in.peek();
    return switch (subject(in)) {
      case "DATABASES", "SCHEMAS", "NAMESPACES" -> ofServer(in, ServerObjects.Kind.DATABASES);
      case "VARIABLES" ->
          ofServer(
              in,
              global ? ServerObjects.Kind.GLOBAL_VARIABLES : ServerObjects.Kind.SESSION_VARIABLES);
      case "STATUS" -> ofServer(in, ServerObjects.Kind.STATUS);
      case "PLUGINS" -> ofServer(in, ServerObjects.Kind.PLUGINS);
      case "ENGINES" -> ofServer(in, ServerObjects.Kind.ENGINES);
      case "COLLATION" -> ofServer(in, ServerObjects.Kind.COLLATIONS);
      case "CHARSET", "CHARACTER SET" -> ofServer(in, ServerObjects.Kind.CHARACTER_SETS);
      case "FUNCTION STATUS" -> ofServer(in, ServerObjects.Kind.FUNCTIONS);
      case "PROCEDURE STATUS" -> ofServer(in, ServerObjects.Kind.PROCEDURES);
      case "TABLES" ->
          ofDatabase(in, full ? DatabaseObjects.Kind.FULL_TABLES : DatabaseObjects.Kind.TABLES);
      case "OPEN TABLES" -> ofDatabase(in, DatabaseObjects.Kind.OPEN_TABLES);
      case "TABLE STATUS" -> ofDatabase(in, DatabaseObjects.Kind.TABLE_STATUS);
      case "VIEWS" -> ofDatabase(in, DatabaseObjects.Kind.VIEWS);
      case "TRIGGERS" -> ofDatabase(in, DatabaseObjects.Kind.TRIGGERS);
      case "EVENTS" -> ofDatabase(in, DatabaseObjects.Kind.EVENTS);
      case "COLUMNS", "FIELDS" ->
          ofTable(in, full ? TableObjects.Kind.FULL_COLUMNS : TableObjects.Kind.COLUMNS);
      case "INDEX", "INDEXES", "KEYS" -> ofTable(in, TableObjects.Kind.INDEXES);
      default -> throw in.errorAt(start, "expected what to show, such as TABLES");
    };
  }

  /** Consumes the one or two words that name the listed objects. */
  private static String subject(TokenCursor in) {
    String first = in.next().keyword();
    return switch (first) {
      case "CHARACTER", "FUNCTION", "PROCEDURE", "OPEN", "TABLE" ->
          first + " " + in.next().keyword();
      default -> first;
    };
  }

  private static ShowStatement ofServer(TokenCursor in, ServerObjects.Kind kind) {
    return new ServerObjects(kind, filter(in));
  }

  private static ShowStatement ofDatabase(TokenCursor in, DatabaseObjects.Kind kind) {
    Optional<String> database = database(in);
    return new DatabaseObjects(kind, database, filter(in));
  }

  /** {@code SHOW COLUMNS FROM orders FROM shop} is about {@code shop.orders}. */
  private static ShowStatement ofTable(TokenCursor in, TableObjects.Kind kind) {
    in.expectAny("FROM", "IN");
    QualifiedName written = CommandParts.tableName(in);
    QualifiedName table =
        database(in).map(database -> QualifiedName.of(database, written.last())).orElse(written);
    return new TableObjects(kind, table, filter(in));
  }

  private static Optional<String> database(TokenCursor in) {
    return in.acceptAny("FROM", "IN").isEmpty() ? Optional.empty() : Optional.of(in.identifier());
  }

  /** As in Spark, the keyword is optional before a pattern: {@code SHOW TABLES 'order*'}. */
  private static Optional<Filter> filter(TokenCursor in) {
    if (in.atEnd()) {
      return Optional.empty();
    }
    if (in.accept("WHERE")) {
      return Optional.of(new Filter.Where(CommandParts.expression(in)));
    }
    in.accept("LIKE");
    return Optional.of(new Filter.Like(in.string()));
  }
}
