package io.arrowraft.sql.parser;

import io.arrowraft.sql.parser.text.Token;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.parser.tree.command.SetItem;
import io.arrowraft.sql.parser.tree.command.SetItem.IsolationLevel;
import io.arrowraft.sql.parser.tree.command.SetItem.Scope;
import io.arrowraft.sql.parser.tree.command.SetItem.Value;
import io.arrowraft.sql.parser.tree.command.SetStatement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Parses {@code SET}, after its first word. */
final class SetParser {

  private static final String USER_PREFIX = "@";
  private static final String SYSTEM_PREFIX = "@@";

  private SetParser() {}

  static SetStatement set(TokenCursor in) {
    List<SetItem> items = new ArrayList<>();
    do {
      Optional<Scope> scope = scopeNamed(in.peek().keyword());
      if (scope.isPresent()) {
        in.next();
      }
      if (in.accept("TRANSACTION")) {
        items.addAll(in.commaSeparated(() -> characteristic(in, scope)));
      } else {
        items.add(item(in, scope));
      }
    } while (in.accept(","));
    return new SetStatement(items);
  }

  private static Optional<Scope> scopeNamed(String keyword) {
    return switch (keyword) {
      case "SESSION", "LOCAL" -> Optional.of(Scope.SESSION);
      case "GLOBAL", "PERSIST", "PERSIST_ONLY" -> Optional.of(Scope.valueOf(keyword));
      default -> Optional.empty();
    };
  }

  private static SetItem characteristic(TokenCursor in, Optional<Scope> scope) {
    if (!in.accept("ISOLATION", "LEVEL")) {
      return new SetItem.TransactionAccess(scope, TransactionParser.accessMode(in));
    }
    IsolationLevel level =
        CommandParts.acceptConstant(in, IsolationLevel.values())
            .orElseThrow(() -> in.error("expected an isolation level, such as READ COMMITTED"));
    return new SetItem.TransactionIsolation(scope, level);
  }

  private static SetItem item(TokenCursor in, Optional<Scope> writtenScope) {
    Scope scope = writtenScope.orElse(Scope.SESSION);
    if (in.accept("TIME", "ZONE")) {
      return new SetItem.ServerVariable(scope, "time_zone", new Value.Word(in.string()));
    }
    if (scope == Scope.SESSION) {
      if (in.accept("NAMES")) {
        return names(in);
      }
      if (in.accept("CHARSET") || in.accept("CHARACTER", "SET")) {
        return new SetItem.CharacterSet(nameOrDefault(in));
      }
      if (in.peek().kind() == Token.Kind.VARIABLE) {
        return prefixedVariable(in);
      }
    }
    return serverVariable(in, scope, String.join(".", in.qualifiedName()));
  }

  private static SetItem names(TokenCursor in) {
    Optional<String> characterSet = nameOrDefault(in);
    Optional<String> collation = in.accept("COLLATE") ? nameOrDefault(in) : Optional.empty();
    return new SetItem.Names(characterSet, collation);
  }

  private static Optional<String> nameOrDefault(TokenCursor in) {
    return in.accept("DEFAULT") ? Optional.empty() : Optional.of(in.identifierOrString());
  }

  /** Parses the assignment in {@code SET @x = 1} or {@code SET @@session.autocommit = 1}. */
  private static SetItem prefixedVariable(TokenCursor in) {
    String written = in.next().text();
    if (!written.startsWith(SYSTEM_PREFIX)) {
      expectAssignmentOperator(in);
      return new SetItem.UserVariable(
          written.substring(USER_PREFIX.length()), CommandParts.expression(in));
    }
    String name = written.substring(SYSTEM_PREFIX.length());
    int dot = name.indexOf('.');
    Optional<Scope> scope =
        dot < 0 ? Optional.empty() : scopeNamed(name.substring(0, dot).toUpperCase(Locale.ROOT));
    return scope.isPresent()
        ? serverVariable(in, scope.get(), name.substring(dot + 1))
        : serverVariable(in, Scope.SESSION, name);
  }

  private static SetItem serverVariable(TokenCursor in, Scope scope, String name) {
    expectAssignmentOperator(in);
    return new SetItem.ServerVariable(scope, name, value(in));
  }

  private static void expectAssignmentOperator(TokenCursor in) {
    if (!in.accept(":", "=")) {
      in.expectAny("=", ":=");
    }
  }

  private static Value value(TokenCursor in) {
    if (in.accept("DEFAULT")) {
      return new Value.Default();
    }
    boolean isSingleToken = in.peek(1).is(",") || in.peek(1).kind() == Token.Kind.END;
    return isSingleToken && in.peek().isName() && !in.at("NULL")
        ? new Value.Word(in.identifier())
        : new Value.Computed(CommandParts.expression(in));
  }
}
