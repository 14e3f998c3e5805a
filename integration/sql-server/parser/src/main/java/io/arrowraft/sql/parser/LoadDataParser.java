package io.arrowraft.sql.parser;

import io.arrowraft.sql.parser.text.LiteralValue.Binary;
import io.arrowraft.sql.parser.text.Token;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.parser.tree.QualifiedName;
import io.arrowraft.sql.parser.tree.command.LoadDataStatement;
import io.arrowraft.sql.parser.tree.command.LoadDataStatement.Assignment;
import io.arrowraft.sql.parser.tree.command.LoadDataStatement.FieldFormat;
import io.arrowraft.sql.parser.tree.command.LoadDataStatement.InputFile;
import io.arrowraft.sql.parser.tree.command.LoadDataStatement.LineFormat;
import io.arrowraft.sql.parser.tree.command.LoadDataStatement.OnDuplicate;
import io.arrowraft.sql.parser.tree.command.LoadDataStatement.Target;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** Parses {@code LOAD DATA}, after its first words. */
final class LoadDataParser {

  private LoadDataParser() {}

  static LoadDataStatement loadData(TokenCursor in) {
    in.acceptAny("LOW_PRIORITY", "CONCURRENT");
    boolean local = in.accept("LOCAL");
    in.expect("INFILE");
    String path = in.string();
    OnDuplicate onDuplicate = onDuplicate(in);
    in.expect("INTO", "TABLE");
    QualifiedName table = CommandParts.tableName(in);
    InputFile file =
        new InputFile(
            path, local, characterSet(in), fieldFormat(in), lineFormat(in), ignoredLines(in));
    List<Target> targets = targets(in);
    List<Assignment> assignments =
        in.accept("SET") ? in.commaSeparated(() -> assignment(in)) : List.of();
    return new LoadDataStatement(file, onDuplicate, table, targets, assignments);
  }

  private static OnDuplicate onDuplicate(TokenCursor in) {
    String keyword = in.acceptAny("REPLACE", "IGNORE");
    return keyword.isEmpty() ? OnDuplicate.UNSPECIFIED : OnDuplicate.valueOf(keyword);
  }

  private static Optional<String> characterSet(TokenCursor in) {
    return in.accept("CHARACTER", "SET") || in.accept("CHARSET")
        ? Optional.of(in.identifierOrString())
        : Optional.empty();
  }

  private static FieldFormat fieldFormat(TokenCursor in) {
    Binary terminatedBy = utf8("\t");
    Binary enclosedBy = utf8("");
    Binary escapedBy = utf8("\\");
    boolean more = !in.acceptAny("FIELDS", "COLUMNS").isEmpty();
    while (more) {
      in.accept("OPTIONALLY");
      switch (in.acceptAny("TERMINATED", "ENCLOSED", "ESCAPED")) {
        case "TERMINATED" -> terminatedBy = delimiter(in);
        case "ENCLOSED" -> enclosedBy = delimiter(in);
        case "ESCAPED" -> escapedBy = delimiter(in);
        default -> more = false;
      }
    }
    return new FieldFormat(terminatedBy, enclosedBy, escapedBy);
  }

  private static LineFormat lineFormat(TokenCursor in) {
    Binary startingBy = utf8("");
    Binary terminatedBy = utf8("\n");
    boolean more = in.accept("LINES");
    while (more) {
      switch (in.acceptAny("STARTING", "TERMINATED")) {
        case "STARTING" -> startingBy = delimiter(in);
        case "TERMINATED" -> terminatedBy = delimiter(in);
        default -> more = false;
      }
    }
    return new LineFormat(startingBy, terminatedBy);
  }

  /** Parses {@code BY ','} or {@code BY 0x1F}. */
  private static Binary delimiter(TokenCursor in) {
    in.expect("BY");
    return in.peek().kind() == Token.Kind.BINARY ? (Binary) in.literal() : utf8(in.string());
  }

  private static Binary utf8(String text) {
    return new Binary(
        HexFormat.of().formatHex(text.getBytes(StandardCharsets.UTF_8)), /* numeric= */ false);
  }

  private static long ignoredLines(TokenCursor in) {
    if (!in.accept("IGNORE")) {
      return 0;
    }
    long count = in.integer();
    in.expectAny("LINES", "ROWS");
    return count;
  }

  private static List<Target> targets(TokenCursor in) {
    if (in.accept("(", ")") || !in.accept("(")) {
      return List.of();
    }
    List<Target> targets = in.commaSeparated(() -> target(in));
    in.expect(")");
    return targets;
  }

  private static Target target(TokenCursor in) {
    return in.peek().isName()
        ? new Target.Column(column(in))
        : new Target.Variable(in.userVariable());
  }

  private static Assignment assignment(TokenCursor in) {
    String column = column(in);
    in.expectAny("=", ":=");
    return new Assignment(column, CommandParts.expression(in));
  }

  private static String column(TokenCursor in) {
    return new QualifiedName(in.qualifiedName()).last();
  }
}
