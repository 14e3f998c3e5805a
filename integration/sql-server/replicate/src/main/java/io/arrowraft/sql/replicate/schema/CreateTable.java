package io.arrowraft.sql.replicate.schema;

import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.expression.collation.name.MySqlCollations;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.Token;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.table.Column;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The source's {@code CREATE TABLE}, adapted to the types and collations that exist here. */
final class CreateTable {

  private static final Set<String> GEOMETRIES =
      Set.of(
          "GEOMETRY POINT LINESTRING POLYGON MULTIPOINT MULTILINESTRING MULTIPOLYGON GEOMETRYCOLLECTION GEOMCOLLECTION"
              .split(" "));

  /** The SQL server has a collation that equals the default of each of these. */
  private static final Set<String> KNOWN_CHARACTER_SETS =
      Set.of("ascii binary latin1 ucs2 utf16 utf16le utf32 utf8mb3 utf8mb4".split(" "));

  private final SqlText text;
  private final boolean mariaDb;
  private final List<Clause> elements;
  private final Clause options;
  private final String inherited;
  private final Set<String> widened;
  private final Set<String> notes;
  private boolean replacesCollation;

  /**
   * @param inherited the collation of the database, or the empty string if it is unknown
   * @param widened the unsigned columns that become {@code DECIMAL(20,0)}
   * @param notes receives the differences from the source
   */
  CreateTable(
      SqlText text, boolean mariaDb, String inherited, Set<String> widened, Set<String> notes) {
    this.text = text;
    this.mariaDb = mariaDb;
    this.inherited = inherited;
    this.widened = widened;
    this.notes = notes;
    TokenCursor in = text.cursor();
    in.until("(");
    in.expect("(");
    this.elements = in.commaSeparated(() -> new Clause(text, in.until(",")));
    in.expect(")");
    this.options = new Clause(text, in.until("PARTITION"));
  }

  /** Rejects the tables whose rows cannot be read consistently or decoded. */
  void requireSupported(String table) {
    String engine = options.option("ENGINE").map(Token::text).orElse("InnoDB");
    if (!engine.equalsIgnoreCase("InnoDB")) {
      throw new TableException(
          "the engine %s has no snapshots. Run: ALTER TABLE %s ENGINE = InnoDB", engine, table);
    } else if (options.has("VERSIONING", "SELECT")) {
      throw new TableException(
          "it is system-versioned. Run: ALTER TABLE %s DROP SYSTEM VERSIONING", table);
    } else if (text.source().contains("COMPRESSED*/")
        || text.source().contains("/* mariadb-5.3 */")) {
      throw new TableException(
          "a column is compressed, or has an old temporal format. Redefine it with ALTER TABLE %s MODIFY",
          table);
    }
  }

  List<Clause> elements() {
    return elements;
  }

  /**
   * Returns whether the translations so far have replaced a collation by the comparison of bytes.
   */
  boolean replacesCollation() {
    return replacesCollation;
  }

  String characterSet() {
    return options.characterSets().stream()
        .findFirst()
        .orElseGet(() -> Clause.characterSetOf(inherited));
  }

  String characterSetOf(String column) {
    return elements.stream()
        .filter(each -> each.isColumn() && each.token(0).text().equalsIgnoreCase(column))
        .flatMap(each -> withoutExpressions(each).characterSets().stream())
        .findFirst()
        .orElseGet(this::characterSet);
  }

  /** Returns whether an index is on an expression or a hash, which is stored in a hidden column. */
  boolean hasHiddenColumns() {
    return elements.stream()
        .filter(each -> !each.isColumn() && each.has("KEY", "INDEX", "UNIQUE"))
        .anyMatch(
            key -> key.has("HASH") || Pattern.compile("[(,] \\(").matcher(key.toString()).find());
  }

  /**
   * Returns the columns that are used by the generated columns that a translation has made
   * ordinary.
   */
  Set<Long> inputsOfOmittedExpressions(TableSchema schema) {
    return elements.stream()
        .filter(each -> each.isColumn() && each.has("GENERATED"))
        .filter(each -> !schema.column(each.token(0).text()).orElseThrow().isComputed())
        .flatMap(each -> each.tokens().stream().skip(1))
        .flatMap(token -> schema.column(token.text()).stream())
        .map(Column::id)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private Clause withoutExpressions(Clause column) {
    List<Token> outer = new ArrayList<>();
    for (TokenCursor in = column.cursor(); !in.atEnd(); ) {
      outer.addAll(in.until("("));
      if (!in.atEnd()) {
        in.parenthesized();
      }
    }
    return new Clause(text, outer);
  }

  /** Returns the statement with the given elements, and without the options for storage. */
  SqlText statement(List<String> chosen) {
    Optional<String> characterSet = options.option("CHARSET", "SET").map(Token::text);
    Optional<String> collation = options.option("COLLATE").map(Token::text);
    String sql =
        "CREATE TABLE t ("
            + String.join(", ", chosen)
            + ")"
            + (characterSet.isPresent() && collation.isEmpty()
                ? " CHARSET = " + characterSet.get() + defaultCollation(options)
                : " COLLATE = " + supported(collation.orElse(inherited)))
            + options
                .option("AUTO_INCREMENT")
                .map(next -> " AUTO_INCREMENT = " + next.text())
                .orElse("")
            + options
                .option("COMMENT")
                .map(comment -> " COMMENT = " + options.sql(comment))
                .orElse("");
    return SqlText.parse(sql, Dialect.MYSQL, text.options());
  }

  private String supported(String collation) {
    if (collation.isEmpty()) {
      throw new TableException("the default collation of the database has changed");
    }
    try {
      MySqlCollations.named(collation);
      return collation;
    } catch (SqlException unknown) {
      return replace("Collation " + collation);
    }
  }

  /** The comparison of bytes never makes distinct keys equal. */
  private String replace(String collation) {
    replacesCollation = true;
    notes.add(collation + " is not supported, so strings are compared by their bytes.");
    return MySqlCollations.BINARY;
  }

  /**
   * Returns a {@code COLLATE} clause if the SQL server would choose another default than the
   * source.
   */
  private String defaultCollation(Clause clause) {
    String set = clause.characterSets().stream().findFirst().orElse("");
    if (set.isEmpty() || clause.has("COLLATE", "BINARY")) {
      return "";
    } else if (!KNOWN_CHARACTER_SETS.contains(set)) {
      return " COLLATE " + replace("The default collation of " + set);
    }
    return mariaDb && set.equals(Clause.UTF8) ? " COLLATE utf8mb4_general_ci" : "";
  }

  /** Returns the text of an element. */
  String adapt(Clause element) {
    StringJoiner sql = new StringJoiner(" ");
    TokenCursor in = element.cursor();
    boolean primary = in.at("PRIMARY");
    if (element.isColumn()) {
      Token name = in.next();
      sql.add(element.sql(name));
      noteWideDecimal(name.text(), in);
      replaceType(name.text(), in).ifPresent(sql::add);
    }
    while (!in.atEnd()) {
      if (in.accept("COLLATE")) {
        sql.add("COLLATE " + supported(in.identifierOrString()));
      } else if (element.isColumn() && in.accept("SRID")) {
        in.next();
      } else if (primary && in.at("(") && in.peek(1).kind() == Token.Kind.NUMBER) {
        in.parenthesized();
        notes.add("The primary key consists of whole columns instead of prefixes.");
      } else if (!primary && in.at("(")) {
        // Within parentheses, the words of attributes are names.
        sql.add("( " + new Clause(text, in.parenthesized()) + " )");
      } else if (!primary && in.accept("INVISIBLE")) {
        notes.add("Invisible columns and indexes are visible.");
      } else {
        sql.add(element.sql(in.next()));
      }
    }
    return sql + (element.isColumn() ? defaultCollation(withoutExpressions(element)) : "");
  }

  private void noteWideDecimal(String column, TokenCursor in) {
    if (!in.at("DECIMAL", "(")) {
      return;
    }
    DeclaredType type =
        DeclaredType.named(
            "decimal", in.peek(2).text(), in.peek(3).is(",") ? in.peek(4).text() : 0);
    if (type.isWideDecimal()) {
      notes.add(
          "Column %s holds only the values of a %s."
              .formatted(column, type.sparkType().orElseThrow().sql()));
    }
  }

  private Optional<String> replaceType(String column, TokenCursor in) {
    String type;
    if (widened.contains(column)) {
      type = "decimal(20,0)";
      notes.add(
          "Column %s is a DECIMAL(20,0), because its values exceed a signed BIGINT."
              .formatted(column));
    } else if (GEOMETRIES.contains(in.peek().keyword())) {
      type = "longblob";
      notes.add(
          "Column %s is a LONGBLOB with the SRID and the WKB of each geometry.".formatted(column));
    } else {
      return Optional.empty();
    }
    in.next();
    if (in.at("(")) {
      in.parenthesized();
    }
    in.accept("UNSIGNED");
    in.accept("ZEROFILL");
    return Optional.of(type);
  }
}
