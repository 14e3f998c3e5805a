package io.arrowraft.sql.command.control;

import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.SyntaxOption;
import io.arrowraft.sql.parser.text.Token;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.result.UpdateResult;
import io.arrowraft.sql.session.SessionState;
import io.arrowraft.sql.session.SqlCommand;
import io.arrowraft.sql.session.StatementContext;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** The statements of a session's {@code PREPARE}, {@code EXECUTE} and {@code DEALLOCATE}. */
final class NamedStatements {
  private static final long CHARACTERS_MAX = 4 << 20;
  private static final Set<String> NOT_PREPARABLE =
      Set.of("PREPARE", "EXECUTE", "DEALLOCATE", "LOAD");

  /** A statement with the values of its placeholders, and the namespace of its preparation. */
  record Execution(SqlText text, List<SqlValue> arguments, Optional<String> database) {}

  /** The text of a statement, with the rules by which it was prepared. Tokens would be larger. */
  private record Source(
      String sql, Dialect dialect, Set<SyntaxOption> options, Optional<String> database) {}

  private final SessionState session;
  private final BiConsumer<SqlText, StatementContext> check;
  private final Map<String, Source> sources = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

  /**
   * @param check fails if a statement is invalid
   */
  NamedStatements(SessionState session, BiConsumer<SqlText, StatementContext> check) {
    this.session = session;
    this.check = check;
  }

  /** Parses {@code PREPARE} or {@code DEALLOCATE}, or returns empty for another statement. */
  Optional<SqlCommand> parse(SqlText text) {
    TokenCursor tokens = text.cursor();
    if (tokens.accept("PREPARE")) {
      String name = tokens.identifier();
      tokens.expect("FROM");
      Object source =
          tokens.peek().kind() == Token.Kind.STRING
              ? tokens.string()
              : session.variable(tokens.userVariable()).value();
      tokens.expectEnd();
      return Optional.of(
          context ->
              prepare(
                  name,
                  source instanceof byte[] bytes
                      ? new String(bytes, StandardCharsets.UTF_8)
                      : String.valueOf(source),
                  context));
    } else if (tokens.accept("DEALLOCATE", "PREPARE") || tokens.accept("DROP", "PREPARE")) {
      String name = tokens.identifier();
      tokens.expectEnd();
      return Optional.of(
          context -> {
            sourceOf(name);
            sources.remove(name);
            return UpdateResult.NONE;
          });
    }
    return Optional.empty();
  }

  /** As in MySQL, an earlier statement of the same name is removed even if this one is invalid. */
  private UpdateResult prepare(String name, String source, StatementContext context) {
    sources.remove(name);
    int limit = context.engine().settings().get(SqlSettings.PREPARED_STATEMENTS_MAX);
    long used =
        sources.entrySet().stream()
            .mapToLong(each -> each.getKey().length() + each.getValue().sql().length())
            .sum();
    if (sources.size() >= limit || used + name.length() + source.length() > CHARACTERS_MAX) {
      throw SqlError.TOO_MANY_PREPARED_STATEMENTS.exception(
          "A session can have %d named statements with %d characters in total. Deallocate some.",
          limit, CHARACTERS_MAX);
    }
    SqlText text = session.parse(source);
    if (text.tokens().isEmpty()) {
      throw SqlError.EMPTY_QUERY.exception("Query was empty.");
    } else if (NOT_PREPARABLE.contains(text.keyword(0))) {
      throw SqlError.NOT_PREPARABLE.exception(
          "%s cannot be prepared. Run it directly.", text.keyword(0));
    }
    check.accept(text, context);
    sources.put(name, new Source(source, text.dialect(), text.options(), session.database()));
    return UpdateResult.NONE;
  }

  /** Returns what an {@code EXECUTE} statement runs. */
  Execution resolve(SqlText execute) {
    TokenCursor tokens = execute.cursor();
    tokens.expect("EXECUTE");
    String name = tokens.identifier();
    List<SqlValue> arguments =
        tokens.accept("USING")
            ? tokens.commaSeparated(() -> session.variable(tokens.userVariable()))
            : List.of();
    tokens.expectEnd();
    Source source = sourceOf(name);
    return new Execution(
        SqlText.parse(source.sql(), source.dialect(), source.options()),
        arguments,
        source.database());
  }

  private Source sourceOf(String name) {
    Source source = sources.get(name);
    if (source == null) {
      throw SqlError.UNKNOWN_STATEMENT.exception(
          "Unknown prepared statement '%s'. Create it with PREPARE.", name);
    }
    return source;
  }

  void clear() {
    sources.clear();
  }
}
