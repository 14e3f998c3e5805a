package io.arrowraft.sql.command.ddl;

import io.arrowraft.sql.catalog.metadata.SessionlessSpark;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.execute.route.QueryRouter;
import io.arrowraft.sql.optimize.SqlPlanner;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.result.StatementResult;
import io.arrowraft.sql.session.SqlCommand;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/** Parses the statements that change schemas. Thread-safe. */
public final class DdlCommands {
  private static final Set<String> VERBS =
      Set.of("CREATE", "ALTER", "DROP", "RENAME", "TRUNCATE", "COMMENT", "ANALYZE", "CALL", "XA");
  private static final Set<String> UNSUPPORTED_OBJECTS =
      Set.of(
          "TRIGGER",
          "PROCEDURE",
          "FUNCTION",
          "EVENT",
          "SEQUENCE",
          "TABLESPACE",
          "VARIABLE",
          "MATERIALIZED");

  private final SqlPlanner planner;
  private final QueryRouter queries;

  public DdlCommands(SqlPlanner planner, QueryRouter queries) {
    this.planner = planner;
    this.queries = queries;
  }

  /** Returns the command, or empty if the statement is of another kind. */
  public Optional<SqlCommand> parse(SqlText text) {
    TokenCursor tokens = text.cursor();
    if (tokens.accept("SHOW", "PARTITIONS")) {
      return Optional.of(command(MaintenanceStatements.showPartitions(tokens), false));
    }
    boolean isDdl = VERBS.contains(text.keyword(0)) || tokens.at("REPLACE", "TABLE");
    if (!isDdl || text.keyword(1).equals("USER")) {
      return Optional.empty();
    }
    if (text.placeholders() > 0) {
      throw SqlError.UNSUPPORTED.exception(
          "A DDL statement cannot have placeholders. Use literals.");
    }
    return Optional.of(command(statement(text), text.cursor().at("CREATE", "TEMPORARY")));
  }

  /**
   * Computes the effect of MySQL's {@code CREATE TABLE}, {@code ALTER TABLE}, {@code CREATE INDEX}
   * or {@code DROP INDEX} on a table that is not in the catalog. It changes nothing.
   *
   * @param name replaces the table's name in the statement. A new name is ignored
   * @param before empty for {@code CREATE TABLE}
   */
  public DdlEffect effectOf(
      SqlText text, TableName name, Optional<TableSchema> before, StatementContext context) {
    DetachedExecutor schemas = new DetachedExecutor(context, planner, queries, name, before);
    SessionlessSpark.withSettingsOf(context, () -> statement(text).run(schemas));
    return schemas.effect();
  }

  private SqlCommand command(SchemaStatement statement, boolean writesRows) {
    return new SqlCommand() {
      @Override
      public StatementResult execute(StatementContext context) {
        return SessionlessSpark.withSettingsOf(
            context, () -> statement.run(new SchemaExecutor(context, planner, queries)));
      }

      @Override
      public boolean commitsTransaction() {
        return statement.commitsTransaction();
      }

      @Override
      public boolean writesRows() {
        return writesRows;
      }
    };
  }

  static SqlException unsupported(String subject) {
    return SqlError.UNSUPPORTED.exception(
        "%s is not supported. The manual lists the supported clauses under \"Tables and indexes\".",
        subject);
  }

  private static SchemaStatement statement(SqlText text) {
    TokenCursor tokens = text.cursor();
    String verb = tokens.next().keyword();
    tokens.accept(verb.equals("COMMENT") ? new String[] {"ON"} : new String[] {"OR", "REPLACE"});
    boolean temporary =
        (verb.equals("CREATE") || verb.equals("DROP"))
            && !tokens.acceptAny("TEMPORARY", "TEMP", "GLOBAL").isEmpty();
    if (temporary
        && text.dialect() == Dialect.MYSQL
        && text.token(1).is("TEMPORARY")
        && (tokens.at("TABLE") || tokens.at("TABLES"))) {
      return TemporaryStatements.of(statement(text, tokens));
    } else if (temporary) {
      throw SqlError.UNSUPPORTED.exception(
          "Temporary views are not supported, and temporary tables require MySQL's dialect. Use a WITH clause.");
    }
    return statement(text, tokens);
  }

  /** The cursor is located before the kind of the object. */
  private static SchemaStatement statement(SqlText text, TokenCursor tokens) {
    String verb = text.keyword(0);
    if (!verb.equals("TRUNCATE")
        && !verb.equals("CALL")
        && UNSUPPORTED_OBJECTS.contains(tokens.peek().keyword())) {
      throw unsupported(verb + " " + tokens.peek().keyword());
    }
    if (tokens.position() == (verb.equals("COMMENT") ? 2 : 1)
        && !tokens.acceptAny("DATABASE", "SCHEMA", "NAMESPACE").isEmpty()) {
      NamespaceStatements namespace = new NamespaceStatements(tokens);
      return switch (verb) {
        case "CREATE" -> namespace.create();
        case "ALTER" -> namespace.alter();
        case "COMMENT" -> namespace.comment();
        case "DROP" -> namespace.drop(text.dialect());
        default -> throw unsupported(verb + " DATABASE");
      };
    }
    if ((verb.equals("CREATE") || verb.equals("ALTER")) && ViewStatements.startsAt(tokens)) {
      return new ViewStatements(text, tokens).parse();
    }
    return switch (verb) {
      case "DROP" -> drop(tokens);
      case "RENAME" -> rename(tokens);
      case "TRUNCATE" -> MaintenanceStatements.truncate(tokens);
      case "ANALYZE" -> MaintenanceStatements.analyze(tokens);
      case "CALL" -> MaintenanceStatements.call(tokens);
      case "XA" ->
          throw SqlError.UNSUPPORTED.exception(
              "XA transactions are not supported. Use BEGIN and COMMIT.");
      default ->
          createLike(text, tokens)
              .orElseGet(
                  () ->
                      hasMySqlSyntax(text)
                          ? new MySqlStatements(text, tokens).parse()
                          : SparkStatements.parse(text));
    };
  }

  /** Spark's grammar has foreign keys, but cannot enforce them. */
  private static boolean hasMySqlSyntax(SqlText text) {
    return text.dialect() == Dialect.MYSQL
        || (has(text, "FOREIGN", "KEY") && !has(text, "NOT", "ENFORCED"));
  }

  private static boolean has(SqlText text, String first, String second) {
    return IntStream.range(0, text.tokens().size())
        .anyMatch(at -> text.token(at).is(first) && text.token(at + 1).is(second));
  }

  /** Leaves the cursor unchanged if the statement is of another kind. */
  private static Optional<SchemaStatement> createLike(SqlText text, TokenCursor tokens) {
    int start = tokens.position();
    if (!text.keyword(0).equals("CREATE")
        || text.keyword(1).equals("OR")
        || !tokens.accept("TABLE")) {
      return Optional.empty();
    }
    CreateMode mode = CreateMode.creating(tokens.accept("IF", "NOT", "EXISTS"));
    List<String> name = tokens.qualifiedName();
    boolean enclosed = tokens.accept("(", "LIKE");
    if (!enclosed && !tokens.accept("LIKE")) {
      tokens.seek(start);
      return Optional.empty();
    }
    List<String> source = tokens.qualifiedName();
    if (enclosed) {
      tokens.expect(")");
    }
    tokens.expectEnd();
    return Optional.of(SchemaStatement.of(schemas -> schemas.createLike(name, mode, source)));
  }

  private static SchemaStatement drop(TokenCursor tokens) {
    String kind = tokens.expectAny("TABLE", "TABLES", "VIEW", "INDEX");
    boolean ifExists = tokens.accept("IF", "EXISTS");
    if (kind.equals("INDEX")) {
      String index = tokens.identifier();
      tokens.expect("ON");
      tokens.accept("TABLE");
      List<String> table = tokens.qualifiedName();
      MySqlStatements.skipAlgorithmAndLock(tokens);
      tokens.expectEnd();
      return MySqlStatements.alter(table, List.of(altered -> altered.dropIndex(index, ifExists)));
    }
    List<List<String>> names = tokens.commaSeparated(tokens::qualifiedName);
    // None of these has an effect in MySQL or in the connector.
    tokens.acceptAny("CASCADE", "RESTRICT", "PURGE");
    tokens.expectEnd();
    return SchemaStatement.of(
        kind.equals("VIEW")
            ? schemas -> ViewStatements.drop(schemas, names, ifExists)
            : schemas -> schemas.drop(names, ifExists));
  }

  private static SchemaStatement rename(TokenCursor tokens) {
    tokens.expectAny("TABLE", "TABLES");
    List<Map.Entry<List<String>, List<String>>> renames =
        tokens.commaSeparated(
            () -> {
              List<String> from = tokens.qualifiedName();
              tokens.expect("TO");
              List<String> to = tokens.qualifiedName();
              return Map.entry(from, to);
            });
    tokens.expectEnd();
    return SchemaStatement.of(schemas -> schemas.renameAll(renames));
  }
}
