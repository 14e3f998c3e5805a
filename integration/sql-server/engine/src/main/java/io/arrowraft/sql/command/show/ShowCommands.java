package io.arrowraft.sql.command.show;

import io.arrowraft.sql.catalog.metadata.SessionlessSpark;
import io.arrowraft.sql.catalog.metadata.SystemRelation;
import io.arrowraft.sql.catalog.metadata.SystemTables;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.Token;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.result.StatementResult;
import io.arrowraft.sql.session.SqlCommand;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.table.TableName;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Parses {@code DESCRIBE} and the {@code SHOW} statements about schemas and the server. A statement
 * that lists objects becomes a query on the {@link SystemTables}, so that it can have any {@code
 * WHERE} clause.
 */
public final class ShowCommands {
  /** Plans and runs a query. */
  @FunctionalInterface
  public interface Queries {
    StatementResult execute(SqlText query, List<SqlValue> arguments, StatementContext context);
  }

  private final Queries queries;
  private final List<SqlValue> arguments;

  /** Creates the parser for a statement with the values of its placeholders. */
  public ShowCommands(Queries queries, List<SqlValue> arguments) {
    this.arguments = arguments;
    this.queries = queries;
  }

  /** Returns the command, or empty if the statement is of another kind. */
  public Optional<SqlCommand> parse(SqlText text) {
    TokenCursor tokens = text.cursor();
    Optional<SqlCommand> command =
        switch (tokens.acceptAny("SHOW", "DESCRIBE", "DESC", "EXPLAIN")) {
          case "" -> Optional.empty();
          case "SHOW" -> Optional.ofNullable(show(tokens, text.dialect()));
          default -> Optional.of(describe(tokens, text.dialect()));
        };
    command.ifPresent(parsed -> tokens.expectEnd());
    return command.map(
        parsed ->
            context -> SessionlessSpark.withSettingsOf(context, () -> parsed.execute(context)));
  }

  private SqlCommand show(TokenCursor tokens, Dialect dialect) {
    int start = tokens.position();
    Optional<SystemRelation> report =
        SystemTables.shown(
            tokens.rest().stream().map(Token::keyword).collect(Collectors.joining(" ")));
    if (report.isPresent()) {
      return report.get()::result;
    }
    tokens.seek(start);
    boolean global = tokens.acceptAny("GLOBAL", "SESSION", "LOCAL").equals("GLOBAL");
    // No column or index is hidden.
    tokens.accept("EXTENDED");
    boolean full = tokens.accept("FULL");
    boolean spark = dialect == Dialect.SPARK && !full;
    tokens.accept("STORAGE");
    String subject = tokens.next().keyword();
    return switch (subject) {
      case "DATABASES", "SCHEMAS", "NAMESPACES" ->
          ofServer(spark ? Listing.SPARK_NAMESPACES : Listing.DATABASES, tokens, dialect);
      case "TABLES" ->
          ofNamespace(
              spark ? Listing.SPARK_TABLES : full ? Listing.FULL_TABLES : Listing.TABLES,
              tokens,
              dialect);
      case "VARIABLES" ->
          ofServer(global ? Listing.GLOBAL_VARIABLES : Listing.SESSION_VARIABLES, tokens, dialect);
      case "STATUS" -> ofServer(Listing.STATUS, tokens, dialect);
      case "PLUGINS" -> ofServer(Listing.PLUGINS, tokens, dialect);
      case "OPEN" -> {
        tokens.expect("TABLES");
        namespace(tokens);
        yield ofServer(Listing.OPEN_TABLES, tokens, dialect);
      }
      case "BINLOG" ->
          throw SqlError.UNSUPPORTED.exception(
              "SHOW BINLOG EVENTS is not supported. Use mysqlbinlog --read-from-remote-server.");
      case "VIEWS" -> ofNamespace(Listing.VIEWS, tokens, dialect);
      case "TRIGGERS" -> ofNamespace(Listing.TRIGGERS, tokens, dialect);
      case "EVENTS" -> ofNamespace(Listing.EVENTS, tokens, dialect);
      case "TABLE" ->
          tokens.accept("STATUS") ? ofNamespace(Listing.TABLE_STATUS, tokens, dialect) : null;
      case "FUNCTION", "PROCEDURE" ->
          tokens.accept("STATUS") ? ofServer(Listing.ROUTINES, tokens, dialect) : null;
      case "COLUMNS", "FIELDS" ->
          ofTable(
              spark ? Listing.SPARK_COLUMNS : full ? Listing.FULL_COLUMNS : Listing.COLUMNS,
              tokens,
              dialect);
      case "INDEX", "INDEXES", "KEYS" -> ofTable(Listing.INDEXES, tokens, dialect);
      case "ENGINES" -> ofServer(Listing.ENGINES, tokens, dialect);
      case "COLLATION" -> ofServer(Listing.COLLATIONS, tokens, dialect);
      case "CHARSET", "CHARACTER" ->
          subject.equals("CHARSET") || tokens.accept("SET")
              ? ofServer(Listing.CHARACTER_SETS, tokens, dialect)
              : null;
      case "TBLPROPERTIES" -> properties(tokens);
      case "CREATE" -> showCreate(tokens, dialect);
      default -> null;
    };
  }

  private static SqlCommand showCreate(TokenCursor tokens, Dialect dialect) {
    String kind = tokens.acceptAny("TABLE", "VIEW", "DATABASE", "SCHEMA");
    if (kind.equals("TABLE") || kind.equals("VIEW")) {
      List<String> name = tokens.qualifiedName();
      return context ->
          new DefinitionReports(context).showCreate(name, kind.equals("VIEW"), dialect);
    }
    if (kind.isEmpty()) {
      return null;
    }
    boolean ifNotExists = tokens.accept("IF", "NOT", "EXISTS");
    String name = tokens.identifier();
    return context -> new DefinitionReports(context).showCreateDatabase(name, ifNotExists);
  }

  private static SqlCommand properties(TokenCursor tokens) {
    List<String> name = tokens.qualifiedName();
    Optional<String> key =
        tokens.at("(")
            ? Optional.of(
                tokens.parenthesized().stream().map(Token::text).collect(Collectors.joining()))
            : Optional.empty();
    return context -> new DefinitionReports(context).properties(name, key);
  }

  private SqlCommand describe(TokenCursor tokens, Dialect dialect) {
    if (tokens.peek(1).isName() && !tokens.acceptAny("DATABASE", "SCHEMA", "NAMESPACE").isEmpty()) {
      tokens.accept("EXTENDED");
      String name = tokens.identifier();
      return context -> new DefinitionReports(context).describeNamespace(name);
    }
    tokens.accept("TABLE");
    if (tokens.peek(1).isName() && (tokens.at("EXTENDED") || tokens.at("FORMATTED"))) {
      throw SqlError.UNSUPPORTED.exception(
          "DESCRIBE EXTENDED is not supported. Use SHOW CREATE TABLE.");
    }
    List<String> name = tokens.qualifiedName();
    if (dialect == Dialect.SPARK) {
      return context -> new DefinitionReports(context).describe(name);
    }
    Listing.Filter filter =
        tokens.atEnd()
            ? Listing.Filter.NONE
            : Listing.Filter.like(tokens.identifierOrString(), dialect);
    return ofTable(Listing.COLUMNS, name, filter);
  }

  private SqlCommand ofServer(Listing listing, TokenCursor tokens, Dialect dialect) {
    Listing.Filter filter = Listing.Filter.parse(tokens, dialect);
    return context ->
        queries.execute(listing.query(List.of(), filter, context.session()), arguments, context);
  }

  private SqlCommand ofNamespace(Listing listing, TokenCursor tokens, Dialect dialect) {
    Optional<String> namespace = namespace(tokens);
    Listing.Filter filter = Listing.Filter.parse(tokens, dialect);
    return context -> {
      String stored = new DefinitionReports(context).visibleNamespace(namespace);
      return queries.execute(
          listing.query(List.of(stored), filter, context.session()), arguments, context);
    };
  }

  private SqlCommand ofTable(Listing listing, TokenCursor tokens, Dialect dialect) {
    tokens.expectAny("FROM", "IN");
    List<String> written = tokens.qualifiedName();
    List<String> name =
        namespace(tokens)
            .map(namespace -> List.of(namespace, written.get(written.size() - 1)))
            .orElse(written);
    return ofTable(listing, name, Listing.Filter.parse(tokens, dialect));
  }

  private SqlCommand ofTable(Listing listing, List<String> name, Listing.Filter filter) {
    return context -> {
      TableName stored = new DefinitionReports(context).visibleRelation(name);
      return queries.execute(
          listing.query(List.of(stored.namespace(), stored.name()), filter, context.session()),
          arguments,
          context);
    };
  }

  private static Optional<String> namespace(TokenCursor tokens) {
    return tokens.acceptAny("FROM", "IN").isEmpty()
        ? Optional.empty()
        : Optional.of(tokens.identifier());
  }
}
