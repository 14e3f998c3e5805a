package io.arrowraft.sql.parser;

import io.arrowraft.sql.parser.text.Token;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.parser.tree.command.DeallocateStatement;
import io.arrowraft.sql.parser.tree.command.ExecuteStatement;
import io.arrowraft.sql.parser.tree.command.KillStatement;
import io.arrowraft.sql.parser.tree.command.KillStatement.Target;
import io.arrowraft.sql.parser.tree.command.PrepareStatement;
import io.arrowraft.sql.parser.tree.command.PrepareStatement.Source;
import io.arrowraft.sql.parser.tree.command.SecretString;
import io.arrowraft.sql.parser.tree.command.UseStatement;
import java.util.List;

/**
 * Parses {@code USE}, {@code KILL} and the statements of {@code PREPARE}, after their first words.
 */
final class SessionParser {

  private SessionParser() {}

  static UseStatement use(TokenCursor in) {
    if (in.peek(1).isName()) {
      in.acceptAny("NAMESPACE", "DATABASE", "SCHEMA");
    }
    return new UseStatement(in.identifier());
  }

  static KillStatement kill(TokenCursor in) {
    Target target = CommandParts.acceptConstant(in, Target.values()).orElse(Target.CONNECTION);
    return new KillStatement(target, in.integer());
  }

  static PrepareStatement prepare(TokenCursor in) {
    String name = in.identifier();
    in.expect("FROM");
    Source source =
        in.peek().kind() == Token.Kind.STRING
            ? new Source.Literal(new SecretString(in.string()))
            : new Source.Variable(in.userVariable());
    return new PrepareStatement(name, source);
  }

  static ExecuteStatement execute(TokenCursor in) {
    String name = in.identifier();
    List<String> variables = in.accept("USING") ? in.commaSeparated(in::userVariable) : List.of();
    return new ExecuteStatement(name, variables);
  }

  static DeallocateStatement deallocate(TokenCursor in) {
    return new DeallocateStatement(in.identifier());
  }
}
