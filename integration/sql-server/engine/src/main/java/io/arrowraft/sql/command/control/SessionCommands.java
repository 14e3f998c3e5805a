package io.arrowraft.sql.command.control;

import io.arrowraft.catalog.name.CatalogNames;
import io.arrowraft.catalog.name.Namespaces;
import io.arrowraft.sql.catalog.metadata.InformationSchema;
import io.arrowraft.sql.command.show.ConditionListings;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.collation.name.MySqlCollations;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.result.UpdateResult;
import io.arrowraft.sql.session.ClientSession;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.sql.session.SessionRegistry;
import io.arrowraft.sql.session.SqlCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Parses the statements that act on one session, or on the server's other sessions. */
public final class SessionCommands {
  private static final Set<String> EXPLAIN = Set.of("EXPLAIN", "DESCRIBE", "DESC");
  private static final Set<String> EXPLAINABLE =
      Set.of(
          "SELECT", "WITH", "(", "VALUES", "TABLE", "FROM", "INSERT", "REPLACE", "UPDATE", "DELETE",
          "MERGE");

  private final ClientSession session;
  private final SessionRegistry registry;
  private final PlannedStatements planned;

  public SessionCommands(
      ClientSession session, SessionRegistry registry, PlannedStatements planned) {
    this.session = session;
    this.registry = registry;
    this.planned = planned;
  }

  /** Returns the command, or empty if the statement is of another kind. */
  public Optional<SqlCommand> parse(SqlText text, List<SqlValue> arguments) {
    TokenCursor tokens = text.cursor();
    if (tokens.atEnd()) {
      return Optional.of(context -> UpdateResult.NONE);
    }
    return switch (tokens.next().keyword()) {
      case "BEGIN", "START", "COMMIT", "ROLLBACK", "SAVEPOINT", "RELEASE" ->
          Optional.of(TransactionCommands.parse(text.cursor(), session));
      case "SET" -> Optional.of(new SetCommand(text, arguments, session, planned));
      case "USE" -> Optional.of(parseUse(tokens));
      case "KILL" -> Optional.of(parseKill(tokens));
      case "SHOW" -> new ConditionListings(session).parse(tokens);
      case "EXPLAIN", "DESCRIBE", "DESC" -> parseExplain(text, arguments);
      case "ALTER" -> BinlogCommands.alter(tokens);
      case "UNLOCK" -> Optional.of(new LockCommands(tokens, session).unlock());
      default -> text.dialect() == Dialect.MYSQL ? parseMySqlOnly(text, tokens) : Optional.empty();
    };
  }

  private Optional<SqlCommand> parseMySqlOnly(SqlText text, TokenCursor tokens) {
    return switch (text.keyword(0)) {
      case "PURGE" -> Optional.of(BinlogCommands.purge(tokens, planned));
      case "LOCK" -> Optional.of(new LockCommands(tokens, session).lock());
      case "FLUSH" -> Optional.of(new LockCommands(tokens, session).flush());
      case "CHECK", "OPTIMIZE", "REPAIR" ->
          Optional.of(TableMaintenance.parse(text.cursor(), session));
      case "CHECKSUM" ->
          throw SqlError.UNSUPPORTED.exception(
              "CHECKSUM TABLE is not supported. Compare SUM(CRC32(CONCAT_WS(',', ...))) of the columns.");
      default -> Optional.empty();
    };
  }

  private SqlCommand parseUse(TokenCursor tokens) {
    if (tokens.peek(1).isName()) {
      tokens.acceptAny("NAMESPACE", "DATABASE", "SCHEMA");
    }
    String name = tokens.identifier();
    tokens.expectEnd();
    return use(name);
  }

  /** Returns the command that changes the current namespace. */
  public SqlCommand use(String name) {
    return context -> {
      Namespaces catalog = context.engine().client().tables().namespaces();
      List<String> namespaces = new ArrayList<>(context.await(catalog.list()));
      namespaces.add(InformationSchema.NAME);
      List<String> matches = CatalogNames.candidates(namespaces, name);
      String found = matches.size() == 1 ? matches.get(0) : name;
      if (!InformationSchema.isNamed(found) && !session.user().canSee(found, null)) {
        throw SqlError.DATABASE_ACCESS_DENIED.exception(
            "User '%s' has no privilege in database '%s'. An administrator can grant one.",
            session.user().name(), name);
      }
      if (matches.size() != 1) {
        throw SqlError.UNKNOWN_DATABASE.exception(
            "Unknown database '%s'. Create it with CREATE DATABASE, or list the databases with SHOW DATABASES.",
            name);
      }
      session.setDatabase(
          found,
          MySqlCollations.ofDatabase(
              InformationSchema.isNamed(found)
                  ? Map.of()
                  : context.await(catalog.properties(found))));
      return UpdateResult.NONE;
    };
  }

  private SqlCommand parseKill(TokenCursor tokens) {
    boolean onlyStatement = tokens.acceptAny("QUERY", "CONNECTION").equals("QUERY");
    long id = tokens.integer();
    tokens.expectEnd();
    return context -> {
      ClientSession target =
          registry.all().stream()
              .filter(each -> each.id() == id)
              .findFirst()
              .orElseThrow(
                  () ->
                      SqlError.UNKNOWN_SESSION.exception(
                          "This server has no session %d. SHOW PROCESSLIST lists its sessions.",
                          id));
      if (!target.user().name().equals(session.user().name())) {
        session.user().require(Privilege.ADMIN, null, null);
      }
      if (onlyStatement) {
        target.cancel();
      } else {
        target.kill();
      }
      return UpdateResult.NONE;
    };
  }

  private Optional<SqlCommand> parseExplain(SqlText text, List<SqlValue> arguments) {
    return explained(text)
        .map(
            statement ->
                context ->
                    ExplainAnalyze.table(
                        planned.explain(
                            planned.planner().plan(statement, arguments, context), context)));
  }

  /**
   * Returns {@code EXPLAIN ANALYZE}, which the caller must run as the statement that it contains.
   */
  public Optional<ExplainAnalyze> parseAnalysis(SqlText text, List<SqlValue> arguments) {
    return text.token(1).is("ANALYZE") && EXPLAIN.contains(text.keyword(0))
        ? explained(text)
            .map(statement -> new ExplainAnalyze(statement, arguments, session, planned))
        : Optional.empty();
  }

  private static Optional<SqlText> explained(SqlText text) {
    TokenCursor tokens = text.cursor();
    tokens.next();
    tokens.acceptAny("ANALYZE", "EXTENDED", "FORMATTED");
    if (tokens.accept("FORMAT", "=")) {
      tokens.expectAny("TREE", "TRADITIONAL");
    }
    // DESCRIBE TABLE t is about the table t, and not about the query TABLE t.
    if (!EXPLAINABLE.contains(tokens.peek().keyword())
        || (tokens.at("TABLE") && !text.token(0).is("EXPLAIN"))) {
      return Optional.empty();
    }
    return Optional.of(text.from(tokens.position()));
  }
}
