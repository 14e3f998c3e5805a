package io.arrowraft.sql.parser;

import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.parser.tree.command.AccountStatement;
import io.arrowraft.sql.parser.tree.command.CommandStatement;
import io.arrowraft.sql.parser.tree.command.EmptyStatement;
import io.arrowraft.sql.parser.tree.command.OpaqueStatement;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Selects the parser of a command by the first words of the statement. */
final class CommandParser {
  /** The parser of the statements that start with some words. It receives a cursor after them. */
  private record Rule(List<String> words, Function<TokenCursor, CommandStatement> parser) {
    boolean matches(TokenCursor in) {
      for (int i = 0; i < words.size(); i++) {
        if (!words.get(i).equals(ANY_NAME) && !in.peek(i).is(words.get(i))) {
          return false;
        }
      }
      return true;
    }

    /** Returns the number of words to consume. The parser needs a name, so it starts there. */
    int consumedWords() {
      return words.contains(ANY_NAME) ? words.indexOf(ANY_NAME) : words.size();
    }
  }

  private static final String ANY_NAME = "<name>";

  /**
   * The server commands, which a session in Spark's dialect also has. Either Spark has no such
   * statement, or its statement would act on a Spark session instead of the server's. The manual
   * lists them under "Server commands".
   */
  private static final List<Rule> IN_BOTH_DIALECTS =
      List.of(
          rule("BEGIN", TransactionParser::begin),
          rule("START TRANSACTION", TransactionParser::startTransaction),
          rule("COMMIT", TransactionParser::commit),
          rule("ROLLBACK", TransactionParser::rollback),
          rule("SAVEPOINT", TransactionParser::savepoint),
          rule("RELEASE SAVEPOINT", TransactionParser::releaseSavepoint),
          rule("UNLOCK", LockParser::unlock),
          rule("SET", SetParser::set),
          rule("USE", SessionParser::use),
          rule("KILL", SessionParser::kill),
          rule("SHOW", ShowParser::show),
          rule("EXPLAIN", ExplainParser::explain),
          rule("DESCRIBE", ExplainParser::describe),
          rule("DESC", ExplainParser::describe),
          rule("CREATE USER", AccountParser::createUser),
          rule("ALTER USER", AccountParser::alterUser),
          rule("DROP USER", AccountParser::dropUser),
          rule("SET PASSWORD", AccountParser::setPassword),
          rule("GRANT", AccountParser::grant),
          rule("REVOKE", AccountParser::revoke),
          rule("SHOW GRANTS", AccountParser::showGrants),
          rule("SHOW USERS", in -> new AccountStatement.ShowUsers()),
          rule("FLUSH PRIVILEGES", in -> new AccountStatement.FlushPrivileges()),
          rule("ALTER DATABASE <name> BINLOG", AdministrationParser::binlogMode),
          rule("ALTER SCHEMA <name> BINLOG", AdministrationParser::binlogMode),
          rule("ALTER NAMESPACE <name> BINLOG", AdministrationParser::binlogMode));

  private static final List<Rule> IN_MYSQL_DIALECT =
      List.of(
          rule("LOCK", LockParser::lock),
          rule("FLUSH", LockParser::flush),
          rule("PREPARE", SessionParser::prepare),
          rule("EXECUTE", SessionParser::execute),
          rule("DEALLOCATE PREPARE", SessionParser::deallocate),
          rule("DROP PREPARE", SessionParser::deallocate),
          rule("LOAD DATA", LoadDataParser::loadData),
          rule("PURGE BINARY LOGS", AdministrationParser::purge),
          rule("CHECK", AdministrationParser::check),
          rule("OPTIMIZE", AdministrationParser::optimize),
          rule("REPAIR", AdministrationParser::repair));

  private static final Map<String, List<Rule>> SPARK_RULES = byFirstWord(List.of(IN_BOTH_DIALECTS));
  private static final Map<String, List<Rule>> MYSQL_RULES =
      byFirstWord(List.of(IN_BOTH_DIALECTS, IN_MYSQL_DIALECT, opaqueRules()));

  private CommandParser() {}

  /** Returns whether a statement is a command in its dialect. */
  static boolean recognizes(SqlText text) {
    return text.isEmpty() || findRule(new TokenCursor(text)).isPresent();
  }

  /** Parses a statement that matches a rule, or rejects one that only has a password. */
  static CommandStatement parse(SqlText text) {
    if (text.isEmpty()) {
      return new EmptyStatement();
    }
    TokenCursor in = new TokenCursor(text);
    Rule rule =
        findRule(in)
            .orElseThrow(
                () -> in.error("IDENTIFIED is allowed only in CREATE USER and ALTER USER"));
    in.seek(rule.consumedWords());
    CommandStatement statement = rule.parser().apply(in);
    if (!(statement instanceof OpaqueStatement)) {
      in.expectEnd();
    }
    return statement;
  }

  /**
   * Returns the longest rule that matches: {@code SET PASSWORD} takes precedence over {@code SET}.
   */
  private static Optional<Rule> findRule(TokenCursor in) {
    if (ShowParser.belongsToAnotherParser(in)) {
      return Optional.empty();
    }
    Map<String, List<Rule>> rules =
        in.text().dialect() == Dialect.MYSQL ? MYSQL_RULES : SPARK_RULES;
    for (Rule rule : rules.getOrDefault(in.peek().keyword(), List.of())) {
      if (rule.matches(in)) {
        return Optional.of(rule);
      }
    }
    return Optional.empty();
  }

  private static Rule rule(String words, Function<TokenCursor, CommandStatement> parser) {
    return new Rule(List.of(words.split(" ")), parser);
  }

  private static List<Rule> opaqueRules() {
    return Arrays.stream(OpaqueStatement.Kind.values())
        // These words alone describe a table that is named "extended".
        .filter(kind -> kind != OpaqueStatement.Kind.DESCRIBE_EXTENDED)
        .map(kind -> rule(kind.words(), in -> new OpaqueStatement(kind)))
        .toList();
  }

  /** Groups rules by their first word, with the longest rule first. */
  private static Map<String, List<Rule>> byFirstWord(List<List<Rule>> tables) {
    return tables.stream()
        .flatMap(List::stream)
        .sorted(Comparator.comparingInt((Rule rule) -> rule.words().size()).reversed())
        .collect(Collectors.groupingBy(rule -> rule.words().get(0)));
  }
}
