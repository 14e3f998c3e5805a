package io.arrowraft.sql.expression.mysql;

import io.arrowraft.sql.catalog.type.DeclaredType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.StringJoiner;
import java.util.function.BinaryOperator;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.sql.types.DecimalType;

/** A table with random decimal types, and queries on it with the results of a naive model. */
final class GeneratedDecimals {
  private static final int ROWS = 3;

  /** The digits that the values of the table use. */
  enum Values {
    /** Few digits, for which no query may fail. */
    ORDINARY,
    LONG_FRACTIONS,
    ALL_DIGITS
  }

  /** A query with one column, after the statements that it needs. */
  record Case(List<String> setup, String query, List<BigDecimal> expected) {}

  /** An expression with the scale of its type, and with its unrounded value for each row. */
  private record Term(String sql, int scale, List<BigDecimal> values) {
    List<BigDecimal> rounded(int digits) {
      return values.stream().map(value -> value.setScale(digits, RoundingMode.HALF_UP)).toList();
    }

    Term map(String format, int newScale, UnaryOperator<BigDecimal> function) {
      return new Term(format.formatted(sql), newScale, values.stream().map(function).toList());
    }

    Term with(Term other, String format, int newScale, BinaryOperator<BigDecimal> function) {
      return new Term(
          format.formatted(sql, other.sql),
          newScale,
          IntStream.range(0, values.size())
              .mapToObj(row -> function.apply(values.get(row), other.values.get(row)))
              .toList());
    }
  }

  private final Random random;
  private final Values values;
  private final List<Term> columns = new ArrayList<>();
  private final StringJoiner definitions = new StringJoiner(", ").add("id INT PRIMARY KEY");

  GeneratedDecimals(long seed, Values values) {
    this.random = new Random(seed);
    this.values = values;
    addColumn("BIGINT", 9, 0, 0);
    addDecimal(65, 30);
    addDecimal(36, 18);
    addDecimal(20, 8);
    for (int i = 0; i < 5; i++) {
      int precision = 1 + random.nextInt(i == 0 ? 65 : 38);
      addDecimal(precision, random.nextInt(1 + Math.min(precision, 30)));
    }
  }

  private void addDecimal(int precision, int scale) {
    DecimalType stored = DeclaredType.storedDecimal(precision, scale);
    addColumn(
        "DECIMAL(%d,%d)".formatted(precision, scale),
        stored.precision() - stored.scale(),
        stored.scale(),
        scale);
  }

  private void addColumn(String type, int integerDigits, int fractionDigits, int scale) {
    String name = "c" + columns.size();
    definitions.add(name + " " + type);
    columns.add(
        new Term(
            name,
            scale,
            Stream.generate(() -> number(integerDigits, fractionDigits).setScale(scale))
                .limit(ROWS)
                .toList()));
  }

  /** Returns a number other than zero. */
  private BigDecimal number(int integerDigitsMax, int scaleMax) {
    int scale = values == Values.ORDINARY ? Math.min(scaleMax, 3) : scaleMax;
    int integerDigits =
        values == Values.ALL_DIGITS ? integerDigitsMax : Math.min(integerDigitsMax, 2);
    BigInteger digits =
        new BigInteger(256, random)
            .mod(BigInteger.TEN.pow(integerDigits + scale))
            .max(BigInteger.ONE);
    return new BigDecimal(random.nextInt(4) == 0 ? digits.negate() : digits, scale);
  }

  List<String> createTable() {
    StringJoiner rows = new StringJoiner(", ");
    for (int row = 0; row < ROWS; row++) {
      StringJoiner cells = new StringJoiner(", ", "(", ")").add(Integer.toString(row));
      for (Term column : columns) {
        cells.add(column.values.get(row).toPlainString());
      }
      rows.add(cells.toString());
    }
    return List.of(
        "DROP TABLE IF EXISTS t",
        "CREATE TABLE t (" + definitions + ")",
        "INSERT INTO t VALUES " + rows);
  }

  private Term column() {
    return columns.get(random.nextInt(columns.size()));
  }

  private static Term literal(BigDecimal value) {
    return new Term(value.toPlainString(), value.scale(), Collections.nCopies(ROWS, value));
  }

  private Term leaf() {
    return random.nextInt(5) == 0
        ? literal(number(random.nextInt(20), 1 + random.nextInt(30)))
        : column();
  }

  private Term arithmetic(Term left, Term right) {
    int larger = Math.max(left.scale, right.scale);
    return switch (random.nextInt(7)) {
      case 0 -> left.with(right, "(%s + %s)", larger, BigDecimal::add);
      case 1 -> left.with(right, "(%s - %s)", larger, BigDecimal::subtract);
      case 2 ->
          left.with(
              right,
              "(%s %% %s)",
              larger,
              (a, b) -> a.remainder(b).setScale(Math.max(a.scale(), b.scale())));
      case 3, 4 ->
          left.with(right, "(%s / %s)", Math.min(30, left.scale + 4), GeneratedDecimals::divide);
      default ->
          left.with(
              right,
              "(%s * %s)",
              Math.min(30, left.scale + right.scale),
              GeneratedDecimals::multiply);
    };
  }

  /** MySQL computes with nine words of nine digits. */
  private static int words(int digits) {
    return (digits + 8) / 9;
  }

  private static int integerDigits(BigDecimal value) {
    return Math.max(0, value.precision() - value.scale());
  }

  private static BigDecimal cut(BigDecimal value, int words) {
    return value.setScale(Math.min(value.scale(), 9 * Math.max(0, words)), RoundingMode.DOWN);
  }

  private static BigDecimal multiply(BigDecimal a, BigDecimal b) {
    int[] kept = {words(a.scale()), words(b.scale())};
    int turn = kept[0] > kept[1] ? 0 : 1;
    while (kept[0] + kept[1] + words(integerDigits(a) + integerDigits(b)) > 9) {
      kept[turn]--;
      turn = 1 - turn;
    }
    return cut(cut(a, kept[0]).multiply(cut(b, kept[1])), 4);
  }

  private static BigDecimal divide(BigDecimal a, BigDecimal b) {
    int words = Math.max(words(a.scale()) + words(b.scale()), words(a.scale() + b.scale() + 4));
    BigDecimal quotient = a.divide(b, 9 * words, RoundingMode.DOWN);
    return cut(quotient, 9 - words(integerDigits(quotient)));
  }

  private Term operand() {
    Term term = column();
    for (int operators = random.nextInt(3); operators > 0; operators--) {
      term = arithmetic(term, leaf());
    }
    return term;
  }

  /** Returns an expression that a table can also store. */
  private Term storable() {
    Term term = operand();
    Term other = leaf();
    int larger = Math.max(term.scale, other.scale);
    int digits = random.nextInt(term.scale + 1);
    UnaryOperator<BigDecimal> round = value -> value.setScale(digits, RoundingMode.HALF_UP);
    return switch (random.nextInt(14)) {
      case 0 -> term.map("ROUND(%s, " + digits + ")", digits, round);
      case 1 -> term.map("CAST(%s AS DECIMAL(65, " + digits + "))", digits, round);
      case 2 -> term.map("CAST(%s AS DECIMAL(38, " + digits + "))", digits, round);
      case 3 -> term.map("FLOOR(%s)", 0, value -> value.setScale(0, RoundingMode.FLOOR));
      case 4 -> term.map("-ABS(%s)", term.scale, value -> value.abs().negate());
      case 5 -> term.with(other, "(%s DIV %s)", 0, (a, b) -> a.divide(b, 0, RoundingMode.DOWN));
      case 6 -> term.with(other, "GREATEST(%s, %s)", larger, BigDecimal::max);
      case 7 -> term.with(other, "COALESCE(NULL, %s, %s)", larger, (a, b) -> a);
      // Without the addition, MySQL shows each branch with its own scale.
      case 8 ->
          term.with(
              other, "IF(%2$s > 0, %1$s, %2$s) + 0", larger, (a, b) -> b.signum() > 0 ? a : b);
      case 9 -> term.with(other, "CASE WHEN id < 0 THEN %s ELSE %s END", larger, (a, b) -> b);
      default -> term;
    };
  }

  /** Compares with a column, or with a constant that is equal or very close to one value. */
  private Term comparison() {
    Term term = random.nextBoolean() ? column() : arithmetic(column(), leaf());
    BigDecimal difference = BigDecimal.valueOf(random.nextInt(3) - 1, random.nextInt(31));
    Term other =
        random.nextInt(4) == 0
            ? column()
            : literal(term.rounded(term.scale).get(0).add(difference));
    return switch (random.nextInt(7)) {
      case 0 -> term.with(other, "%s = %s", 0, (a, b) -> truth(a.compareTo(b) == 0));
      case 1 -> term.with(other, "%s <=> %s", 0, (a, b) -> truth(a.compareTo(b) == 0));
      case 2 -> term.with(other, "%s < %s", 0, (a, b) -> truth(a.compareTo(b) < 0));
      case 3 -> term.with(other, "%2$s < %1$s", 0, (a, b) -> truth(a.compareTo(b) > 0));
      case 4 -> term.with(other, "%s >= %s", 0, (a, b) -> truth(a.compareTo(b) >= 0));
      case 5 ->
          term.with(
              other,
              "%s NOT IN (%s, 0)",
              0,
              (a, b) -> truth(a.compareTo(b) != 0 && a.signum() != 0));
      default ->
          term.with(
              other,
              "%s BETWEEN 0 AND %s",
              0,
              (a, b) -> truth(a.signum() >= 0 && a.compareTo(b) <= 0));
    };
  }

  private static BigDecimal truth(boolean value) {
    return value ? BigDecimal.ONE : BigDecimal.ZERO;
  }

  private static Term sum(Term term) {
    return new Term(
        term.sql,
        term.scale,
        List.of(term.values.stream().reduce(BigDecimal.ZERO, BigDecimal::add)));
  }

  Case nextQuery() {
    Term term = storable();
    int digits = random.nextInt(term.scale + 1);
    return switch (random.nextInt(14)) {
      case 0, 1 -> query("SELECT COUNT(*) FROM t WHERE %s", sum(comparison()));
      case 2 -> query("SELECT %s FROM t ORDER BY id", comparison());
      case 3, 4 -> query("SELECT SUM(%s) FROM t", sum(term));
      case 5 -> query("SELECT %s FROM t", average(operand()));
      case 6 -> query("SELECT %s OVER () FROM t LIMIT 1", average(column()));
      case 7 ->
          query(
              "SELECT x FROM (SELECT id, %s x FROM t UNION ALL SELECT 9, "
                  + leaf().sql
                  + " FROM t) u WHERE id < 9 ORDER BY id",
              column());
      case 8 ->
          query(
              "SELECT MAX(%s) FROM t",
              new Term(term.sql, term.scale, List.of(Collections.max(term.values))));
      case 9 ->
          query(
              "SELECT %s FROM t ORDER BY id",
              term.map(
                  "TRUNCATE(%s, " + digits + ")",
                  digits,
                  value -> value.setScale(digits, RoundingMode.DOWN)));
      case 10 -> thousandfold("SELECT x * 1000 FROM (SELECT id, %s x FROM t) d ORDER BY id");
      case 11 ->
          thousandfold("SELECT (SELECT %s FROM t WHERE id = o.id) * 1000 FROM t o ORDER BY id");
      default -> query("SELECT %s FROM t ORDER BY id", term);
    };
  }

  /** Reveals the hidden digits that a subquery passes on. */
  private Case thousandfold(String format) {
    Term term = operand();
    return query(
        format, term.map("%s", term.scale, value -> multiply(value, BigDecimal.valueOf(1000))));
  }

  private static Term average(Term term) {
    return sum(term)
        .map(
            "AVG(%s)",
            Math.min(30, term.scale + 4), total -> divide(total, BigDecimal.valueOf(ROWS)));
  }

  private static Case query(String format, Term term) {
    return new Case(List.of(), format.formatted(term.sql), term.rounded(term.scale));
  }

  /** Stores an expression both by an assignment and as a generated column. */
  Case nextWrite() {
    Term term = random.nextInt(4) == 0 ? comparison() : storable();
    int scale = random.nextInt(29);
    String names = columns.stream().map(Term::sql).collect(Collectors.joining(", "));
    return new Case(
        List.of(
            "DROP TABLE IF EXISTS s",
            "CREATE TABLE s (%s, assigned DECIMAL(38,%d), computed DECIMAL(38,%<d) AS (%s) STORED)"
                .formatted(definitions, scale, term.sql),
            "INSERT INTO s (id, %s, assigned) SELECT t.*, %s FROM t".formatted(names, term.sql)),
        "SELECT computed FROM s WHERE computed = assigned ORDER BY id",
        term.rounded(scale));
  }
}
