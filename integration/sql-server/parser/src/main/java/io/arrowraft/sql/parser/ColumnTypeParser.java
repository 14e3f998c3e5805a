package io.arrowraft.sql.parser;

import io.arrowraft.sql.parser.text.QueryText;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.parser.tree.ddl.ColumnType;
import io.arrowraft.sql.parser.tree.ddl.ColumnType.Name;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Parses the type of a column, without its character set. */
final class ColumnTypeParser {
  private static final int SPELLING_WORDS_MAX = 3;

  private static final Map<Name, List<String>> SYNONYMS =
      Map.ofEntries(
          Map.entry(Name.BOOLEAN, List.of("BOOL")),
          Map.entry(Name.TINYINT, List.of("INT1")),
          Map.entry(Name.SMALLINT, List.of("INT2")),
          Map.entry(Name.MEDIUMINT, List.of("INT3", "MIDDLEINT")),
          Map.entry(Name.INT, List.of("INTEGER", "INT4")),
          Map.entry(Name.BIGINT, List.of("INT8")),
          Map.entry(Name.DECIMAL, List.of("DEC", "NUMERIC", "FIXED")),
          Map.entry(Name.FLOAT, List.of("FLOAT4")),
          // With REAL_AS_FLOAT, the lexer has already replaced REAL.
          Map.entry(Name.DOUBLE, List.of("DOUBLE PRECISION", "REAL", "FLOAT8")),
          Map.entry(Name.CHAR, List.of("CHARACTER")),
          Map.entry(Name.VARCHAR, List.of("CHAR VARYING", "CHARACTER VARYING", "VARCHARACTER")),
          Map.entry(Name.NCHAR, List.of("NATIONAL CHAR", "NATIONAL CHARACTER")),
          Map.entry(
              Name.NVARCHAR,
              List.of(
                  "NCHAR VARCHAR",
                  "NCHAR VARYING",
                  "NATIONAL VARCHAR",
                  "NATIONAL CHAR VARYING",
                  "NATIONAL CHARACTER VARYING")),
          Map.entry(Name.MEDIUMTEXT, List.of("LONG", "LONG VARCHAR", "LONG CHAR VARYING")),
          Map.entry(Name.MEDIUMBLOB, List.of("LONG VARBINARY")));

  private static final Map<String, Name> SPELLINGS = spellings();
  private static final Set<Name> NUMBERS = EnumSet.range(Name.BOOLEAN, Name.DOUBLE);
  private static final Set<Name> WITH_SCALE = Set.of(Name.DECIMAL, Name.FLOAT, Name.DOUBLE);
  private static final Set<Name> REQUIRING_LENGTH =
      Set.of(Name.VARCHAR, Name.NVARCHAR, Name.VARBINARY);
  private static final Set<String> INTERVAL_WORDS =
      Set.of("YEAR", "MONTH", "DAY", "HOUR", "MINUTE", "SECOND", "TO");

  private final DdlReader reader;
  private final TokenCursor in;

  ColumnTypeParser(DdlReader reader) {
    this.reader = reader;
    this.in = reader.cursor();
  }

  private static Map<String, Name> spellings() {
    Map<String, Name> spellings = new HashMap<>();
    for (Name name : Name.values()) {
      spellings.put(name.name(), name);
      SYNONYMS.getOrDefault(name, List.of()).forEach(synonym -> spellings.put(synonym, name));
    }
    return Map.copyOf(spellings);
  }

  ColumnType type() {
    if (in.accept("ENUM")) {
      return new ColumnType.EnumOf(reader.list(in::string));
    } else if (in.accept("SET")) {
      return new ColumnType.SetOf(reader.list(in::string));
    }
    return scalarName()
        .map(this::scalar)
        .or(() -> reader.acceptOneOf(ColumnType.Spatial.class))
        .orElseGet(this::foreign);
  }

  /** Consumes the longest spelling: {@code LONG VARBINARY} rather than {@code LONG}. */
  private Optional<Name> scalarName() {
    for (int count = SPELLING_WORDS_MAX; count > 0; count--) {
      Name name =
          SPELLINGS.get(
              IntStream.range(0, count)
                  .mapToObj(ahead -> in.peek(ahead).keyword())
                  .collect(Collectors.joining(" ")));
      if (name != null) {
        in.seek(in.position() + count);
        return Optional.of(name);
      }
    }
    return Optional.empty();
  }

  private ColumnType scalar(Name name) {
    OptionalLong size = OptionalLong.empty();
    OptionalLong scale = OptionalLong.empty();
    if (name != Name.BOOLEAN && in.accept("(")) {
      size = OptionalLong.of(reader.unsignedInteger());
      if (WITH_SCALE.contains(name) && in.accept(",")) {
        scale = OptionalLong.of(reader.unsignedInteger());
      }
      in.expect(")");
    } else if (REQUIRING_LENGTH.contains(name)) {
      throw in.error("expected the length of the type, as in " + name + "(255)");
    }
    Set<String> modifiers = new HashSet<>();
    while (NUMBERS.contains(name) && (in.at("SIGNED") || in.at("UNSIGNED") || in.at("ZEROFILL"))) {
      modifiers.add(in.next().keyword());
    }
    boolean zerofill = modifiers.contains("ZEROFILL");
    return new ColumnType.Scalar(
        name, size, scale, zerofill || modifiers.contains("UNSIGNED"), zerofill);
  }

  /**
   * Finds the end of a type such as {@code INTERVAL DAY TO HOUR} or {@code MAP<INT, ARRAY<INT>>}.
   */
  private ColumnType foreign() {
    int start = in.position();
    if (!in.peek().isName()) {
      throw in.error("expected a type");
    }
    boolean isInterval = in.next().is("INTERVAL");
    while (isInterval && INTERVAL_WORDS.contains(in.peek().keyword())) {
      in.next();
    }
    for (int depth = 0; depth > 0 || in.at("<"); ) {
      String symbol = in.next().keyword();
      if (symbol.equals("<")) {
        depth++;
      } else if (symbol.startsWith(">")) {
        depth -= symbol.length(); // ">>" is one token.
      }
    }
    if (in.at("(")) {
      in.parenthesized();
    }
    return new ColumnType.Foreign(new QueryText(reader.textFrom(start)).standardForm());
  }
}
