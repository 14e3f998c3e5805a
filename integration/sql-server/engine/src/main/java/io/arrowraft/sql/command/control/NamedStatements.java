package io.arrowraft.sql.command.control;

import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.execute.PlannedStatements;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.StatementTraits;
import io.arrowraft.sql.parser.text.SyntaxOption;
import io.arrowraft.sql.parser.tree.command.DeallocateStatement;
import io.arrowraft.sql.parser.tree.command.ExecuteStatement;
import io.arrowraft.sql.parser.tree.command.PrepareStatement;
import io.arrowraft.sql.result.UpdateResult;
import io.arrowraft.sql.session.ClientSession;
import io.arrowraft.sql.session.SqlCommand;
import io.arrowraft.sql.session.StatementContext;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The statements of a session's {@code PREPARE}, {@code EXECUTE} and {@code DEALLOCATE}. */
public final class NamedStatements {
  private static final long CHARACTERS_MAX = 4 << 20;
  private static final Set<String> NOT_PREPARABLE =
      Set.of("PREPARE", "EXECUTE", "DEALLOCATE", "LOAD");

  /** A statement with the values of its placeholders, and the namespace of its preparation. */
  public record Execution(SqlText text, List<SqlValue> arguments, Optional<String> database) {}

  /** The text of a statement, with the rules by which it was prepared. Tokens would be larger. */
  private record Source(
      String sql, Dialect dialect, Set<SyntaxOption> options, Optional<String> database) {}

  private final ClientSession session;
  private final PlannedStatements planned;
  private final Map<String, Source> sources = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

  public NamedStatements(ClientSession session, PlannedStatements planned) {
    this.session = session;
    this.planned = planned;
  }

  /** Returns the command for {@code PREPARE}. */
  public SqlCommand prepare(PrepareStatement statement) {
    return context -> define(statement.name(), sqlOf(statement.source()), context);
  }

  /** Returns the command for {@code DEALLOCATE PREPARE}. */
  public SqlCommand deallocate(DeallocateStatement statement) {
    return SqlCommand.withoutResult(
        context -> {
          if (sources.remove(statement.name()) == null) {
            throw unknown(statement.name());
          }
        });
  }

  /** Returns what an {@code EXECUTE} statement runs. */
  public Execution resolve(ExecuteStatement statement) {
    Source source = sources.get(statement.name());
    if (source == null) {
      throw unknown(statement.name());
    }
    return new Execution(
        SqlText.parse(source.sql(), source.dialect(), source.options()),
        statement.variables().stream().map(session::variable).toList(),
        source.database());
  }

  private String sqlOf(PrepareStatement.Source source) {
    if (source instanceof PrepareStatement.Source.Literal literal) {
      return literal.sql().plaintext();
    }
    Object value = session.variable(((PrepareStatement.Source.Variable) source).name()).value();
    return value instanceof byte[] bytes
        ? new String(bytes, StandardCharsets.UTF_8)
        : String.valueOf(value);
  }

  /** As in MySQL, an earlier statement of the same name is removed even if this one is invalid. */
  private UpdateResult define(String name, String source, StatementContext context) {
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
    if (text.isEmpty()) {
      throw SqlError.EMPTY_QUERY.exception("Query was empty.");
    } else if (NOT_PREPARABLE.contains(StatementTraits.verb(text))) {
      throw SqlError.NOT_PREPARABLE.exception(
          "%s cannot be prepared. Run it directly.", StatementTraits.verb(text));
    }
    session.running().detach();
    if (PlannedStatements.canDescribe(text)) {
      planned.planner().describe(text, context);
    }
    sources.put(name, new Source(source, text.dialect(), text.options(), session.database()));
    return UpdateResult.NONE;
  }

  private static SqlException unknown(String name) {
    return SqlError.UNKNOWN_STATEMENT.exception(
        "Unknown prepared statement '%s'. Create it with PREPARE.", name);
  }

  /** Deallocates all statements. */
  public void clear() {
    sources.clear();
  }
}
