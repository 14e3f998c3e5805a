package io.arrowraft.sql.command.ddl;

import static io.arrowraft.sql.catalog.type.DeclaredType.named;

import io.arrowraft.sql.catalog.metadata.SqlQuoting;
import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.SyntaxOption;
import io.arrowraft.sql.parser.text.Token;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.table.evaluation.MySqlDecimals;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.parser.CatalystSqlParser;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DecimalType;

/** Parses column types, and reads the names of character sets. */
final class MySqlTypes {
  private static final int FLOAT_BITS_MAX = 24;
  private static final int DOUBLE_BITS_MAX = 53;
  private static final int FRACTION_DIGITS_MAX = 6;
  private static final int SCALE_MAX = 30;
  private static final int BITS_MAX = 64;
  private static final String[] INTERVAL_WORDS = {
    "YEAR", "MONTH", "DAY", "HOUR", "MINUTE", "SECOND", "TO"
  };
  private static final int WIDTH_MAX = 255;

  /** Each line has the spellings of a type, starting with the standard one. */
  private static final String SPELLINGS =
      """
      tinyint,int1,bool,boolean
      smallint,int2
      mediumint,int3,middleint
      int,integer,int4
      bigint,int8,serial
      decimal,dec,numeric,fixed
      float,float4
      double,double precision,real,float8
      char,character,nchar,national char,national character
      varchar,char varying,character varying,varcharacter,nvarchar,nchar varchar,nchar varying
      varchar,national varchar,national char varying,national character varying
      mediumtext,long,long varchar,long char varying
      mediumblob,long varbinary
      """;

  private static final Map<String, String> STANDARD_NAMES = new HashMap<>();

  static {
    for (String line : SPELLINGS.lines().toList()) {
      List<String> names = List.of(line.split(",", -1));
      names.forEach(name -> STANDARD_NAMES.put(name, names.get(0)));
    }
  }

  private MySqlTypes() {}

  /**
   * Consumes a type with its arguments, {@code UNSIGNED} and {@code ZEROFILL}, but without its
   * character set. Consumes nothing and returns empty if the next word is not one of MySQL's types.
   */
  static Optional<DeclaredType> parse(TokenCursor in) {
    String written = in.peek().text().toLowerCase(Locale.ROOT);
    int words = 1;
    String longer = written;
    for (int ahead = 1; ahead < 3 && in.peek(ahead).kind() == Token.Kind.WORD; ahead++) {
      longer += " " + in.peek(ahead).text().toLowerCase(Locale.ROOT);
      if (STANDARD_NAMES.containsKey(longer)) {
        written = longer;
        words = ahead + 1;
      }
    }
    String name =
        written.equals("real") && in.has(SyntaxOption.REAL_AS_FLOAT)
            ? "float"
            : STANDARD_NAMES.getOrDefault(written, written);
    if (in.peek().kind() != Token.Kind.WORD || named(name).sparkType().isEmpty()) {
      return Optional.empty();
    }
    in.seek(in.position() + words);
    if (name.equals("enum") || name.equals("set")) {
      return Optional.of(new DeclaredType(name, members(in, name.equals("set")), false, false));
    }
    List<Long> sizes = written.startsWith("bool") ? List.of(1L) : sizes(in, name);
    boolean unsigned = written.equals("serial");
    boolean zerofill = false;
    while (named(name).isNumber() && !in.acceptAny("SIGNED", "UNSIGNED", "ZEROFILL").isEmpty()) {
      unsigned |= !in.peek(-1).is("SIGNED");
      zerofill |= in.peek(-1).is("ZEROFILL");
    }
    DeclaredType standard = standard(name, sizes, unsigned, zerofill);
    return Optional.of(new DeclaredType(standard.name(), standard.arguments(), unsigned, zerofill));
  }

  private static List<Long> sizes(TokenCursor in, String type) {
    List<Long> sizes = new ArrayList<>();
    if (type.startsWith("var") && !in.at("(")) {
      throw in.error("expected the length of the type, as in " + type + "(255)");
    } else if (in.accept("(")) {
      boolean hasScale = List.of("decimal", "float", "double").contains(type);
      do {
        if (in.peek().kind() != Token.Kind.NUMBER) {
          throw in.error("expected a number");
        }
        sizes.add(in.integer());
      } while (hasScale && sizes.size() == 1 && in.accept(","));
      in.expect(")");
    }
    return sizes;
  }

  private static List<String> members(TokenCursor in, boolean isSet) {
    in.expect("(");
    List<String> members = in.commaSeparated(() -> in.string().replaceFirst(" ++\\z", ""));
    in.expect(")");
    Set<String> seen = new HashSet<>();
    for (String member : members) {
      if (!seen.add(member)) {
        throw SqlError.DUPLICATE_MEMBER.exception(
            "The type has the value '%s' twice. Remove one of them.", member);
      } else if (isSet && (member.contains(",") || member.isEmpty())) {
        throw SqlError.INVALID_MEMBER.exception(
            "A SET cannot have the value '%s', which is empty or has a comma.", member);
      }
    }
    if (isSet && members.size() >= BITS_MAX) {
      throw SqlError.TOO_MANY_MEMBERS.exception("A SET can have at most %d values.", BITS_MAX - 1);
    }
    return members.stream().map(SqlQuoting::string).toList();
  }

  /** Returns the name and the arguments that MySQL shows for a type. */
  private static DeclaredType standard(
      String name, List<Long> sizes, boolean unsigned, boolean zerofill) {
    long size = sizes.isEmpty() ? 0 : sizes.get(0);
    long length = sizes.isEmpty() ? 1 : size;
    return switch (name) {
      case "tinyint", "smallint", "mediumint", "int", "bigint" -> {
        requireAtMost(SqlError.DISPLAY_WIDTH_TOO_LARGE, name, size, WIDTH_MAX);
        if (zerofill) {
          int usual = new DeclaredType(name, List.of(), true, false).width();
          yield named(name, size == 0 ? usual : size);
        }
        yield name.equals("tinyint") && size == 1 && !unsigned ? named(name, 1) : named(name);
      }
      case "decimal" -> {
        requireAtMost(SqlError.PRECISION_TOO_LARGE, name, size, MySqlDecimals.PRECISION_MAX);
        yield named(name, size == 0 ? 10 : size, scale(name, sizes));
      }
      case "float", "double" -> {
        if (sizes.size() == 2) {
          requireAtMost(SqlError.DISPLAY_WIDTH_TOO_LARGE, name, size, WIDTH_MAX);
          yield named(name, size, scale(name, sizes));
        }
        requireAtMost(SqlError.INVALID_COLUMN_TYPE, name, size, DOUBLE_BITS_MAX);
        yield named(size > FLOAT_BITS_MAX ? "double" : name);
      }
      case "bit" ->
          named(name, requireAtMost(SqlError.DISPLAY_WIDTH_TOO_LARGE, name, length, BITS_MAX));
      case "char", "binary" ->
          named(name, requireAtMost(SqlError.LENGTH_TOO_LARGE, name, length, WIDTH_MAX));
      case "varchar", "varbinary" ->
          named(name, requireAtMost(SqlError.LENGTH_TOO_LARGE, name, length, Integer.MAX_VALUE));
      case "text", "blob" -> {
        long bytes = name.equals("text") ? size * DeclaredType.CHARACTER_BYTES_MAX : size;
        yield Stream.of("tiny", "", "medium")
            .map(prefix -> named(size == 0 ? name : prefix + name))
            .filter(type -> bytes <= type.length())
            .findFirst()
            .orElse(named("long" + name));
      }
      case "time", "datetime", "timestamp" -> {
        requireAtMost(SqlError.PRECISION_TOO_LARGE, name, size, FRACTION_DIGITS_MAX);
        yield size == 0 ? named(name) : named(name, size);
      }
      default -> named(name);
    };
  }

  private static long scale(String type, List<Long> sizes) {
    long scale = sizes.size() == 2 ? sizes.get(1) : 0;
    boolean isSparkDecimal =
        type.equals("decimal") && scale > 0 && sizes.get(0) <= DecimalType.MAX_PRECISION();
    int max = isSparkDecimal ? DecimalType.MAX_PRECISION() : SCALE_MAX;
    requireAtMost(SqlError.SCALE_TOO_LARGE, type, scale, max);
    return scale == 0
        ? 0
        : requireAtMost(SqlError.SCALE_ABOVE_PRECISION, type, scale, sizes.get(0));
  }

  private static long requireAtMost(SqlError error, String type, long size, long max) {
    if (size > max) {
      throw error.exception(
          "The argument %d of type %s is too large. Use at most %d.", size, type, max);
    }
    return size;
  }

  /** Parses a type that is not one of MySQL's, such as {@code STRING} or {@code ARRAY<INT>}. */
  static DataType sparkType(TokenCursor in) {
    List<Token> tokens = new ArrayList<>(List.of(in.next()));
    while (tokens.get(0).is("INTERVAL") && !in.acceptAny(INTERVAL_WORDS).isEmpty()) {
      tokens.add(in.peek(-1));
    }
    for (int depth = 0; depth > 0 || in.at("<"); ) {
      String symbol = in.peek().keyword();
      depth += symbol.equals("<") ? 1 : symbol.startsWith(">") ? -symbol.length() : 0;
      tokens.add(in.next());
    }
    String name = SqlText.join(tokens);
    try {
      return new CatalystSqlParser().parseDataType(name);
    } catch (Exception unknown) { // Spark's ParseException is checked, but not declared.
      throw new SqlException(
          SqlError.UNSUPPORTED,
          "The type %s is not supported. The manual lists the types under \"Tables and indexes\"."
              .formatted(name),
          unknown);
    }
  }

  /** Returns the warning for a character set, if it is not UTF-8. */
  static Optional<String> characterSetWarning(String name) {
    return name.toLowerCase(Locale.ROOT).matches("utf8.*|binary")
        ? Optional.empty()
        : Optional.of(
            "Character set %s is ignored: all strings are stored as utf8mb4.".formatted(name));
  }
}
