package io.arrowraft.sql.catalog.metadata;

import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.expression.collation.name.MySqlCollations;
import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnGenerator;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableConstraint.ForeignKey;
import io.arrowraft.table.TableConstraint.ReferentialAction;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.ZeroDates;
import io.arrowraft.table.encoding.DecimalLayout;
import java.nio.charset.Charset;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Adapts the definition of a table to what MySQL itself accepts, for the consumers of the binlog.
 * Rules that only Arrowraft can evaluate are omitted, because the logged rows already satisfy them.
 */
public final class PortableTable {
  private static final int CHAR_LENGTH_MAX = 255;
  private static final int VARCHAR_LENGTH_MAX = 16_383;
  private static final int VARBINARY_LENGTH_MAX = 65_532;
  private static final int TEXT_FORM_LENGTH_MAX = 64;
  private static final int DECIMAL_SCALE_MAX = 30;
  private static final int KEY_BYTES_MAX = 3_072;

  private static final int TINY_PREFIX_MAX = 63;
  private static final int COLUMN_COMMENT_MAX = 1_024;
  private static final int TABLE_COMMENT_MAX = 2_048;

  private static final Pattern GENERATED_NAME = Pattern.compile("(?s).+(_(?:ibfk|chk)_[0-9]+)");

  private PortableTable() {}

  /**
   * Returns the definition for the statements of the binlog, and for snapshots.
   *
   * @param logged finds a table of a logged database, or returns null
   */
  public static MySqlCreateTable of(TableSchema table, Function<TableName, TableSchema> logged) {
    return of(MySqlCreateTable.of(table), logged);
  }

  public static MySqlCreateTable of(
      MySqlCreateTable exact, Function<TableName, TableSchema> logged) {
    TableSchema table = exact.table();
    return new MySqlCreateTable(
        table,
        table.columns().stream().map(column -> column(table, column, exact.keys())).toList(),
        exact.keys().stream().map(key -> key(table, key)).toList(),
        constraints(exact, name -> name.equals(table.tableName()) ? table : logged.apply(name)),
        collation(exact.collation()),
        exact.comment().map(text -> shortened(text, TABLE_COMMENT_MAX)));
  }

  private static String shortened(String text, int characters) {
    return text.codePointCount(0, text.length()) <= characters
        ? text
        : text.substring(0, text.offsetByCodePoints(0, characters));
  }

  /** Describes a variation of one of the table's columns. */
  public static ColumnDescription column(TableSchema table, Column column) {
    return column(table, column, TableKey.of(table));
  }

  private static ColumnDescription column(TableSchema table, Column column, List<TableKey> keys) {
    ColumnDescription exact = ColumnDescription.of(table, column, keys);
    boolean ofMySql =
        column
            .generator()
            .flatMap(ColumnGenerator::formula)
            .filter(RowExpression::isOfMySql)
            .isPresent();
    // MySQL allows one AUTO_INCREMENT column, which must start a key.
    Optional<String> counter =
        keys.stream()
            .map(key -> key.columns().get(0))
            .filter(name -> table.column(name).flatMap(table::identityOf).isPresent())
            .findFirst();
    return new ColumnDescription(
        exact.name(),
        type(column),
        exact.nullable(),
        exact.collation().map(PortableTable::collation),
        exact.key(),
        exact.constantDefault().filter(value -> hasMySqlType(column) && holdsDefault(column)),
        exact.defaultExpression().filter(sql -> ofMySql || sql.startsWith("CURRENT_TIMESTAMP")),
        exact.generatedAs().filter(sql -> ofMySql),
        counter.equals(Optional.of(exact.name())),
        exact.onUpdate(),
        shortened(exact.comment(), COLUMN_COMMENT_MAX));
  }

  /** Returns whether MySQL's type can hold the constant default of a column. */
  private static boolean holdsDefault(Column column) {
    Object value = column.defaultValue().orElseThrow();
    if (value instanceof Instant time) {
      return time.equals(ZeroDates.TIMESTAMP)
          || (time.getEpochSecond() > 0 && time.getEpochSecond() <= Integer.MAX_VALUE);
    } else if (value instanceof String text && isLatin1(column)) {
      return Charset.forName("windows-1252").newEncoder().canEncode(text);
    }
    return !(value instanceof Number number) || Double.isFinite(number.doubleValue());
  }

  /** Returns whether MySQL stores a column in latin1, whereas it can hold any character here. */
  public static boolean isLatin1(Column column) {
    return column.collation().filter(each -> each.sqlName().startsWith("latin1_")).isPresent();
  }

  /**
   * Returns false for nested types, which become JSON, and for intervals and decimals of a larger
   * scale than MySQL's, which become strings.
   */
  public static boolean hasMySqlType(Column column) {
    DeclaredType type = DeclaredType.of(column);
    return type.sparkType().isPresent()
        && !(type.name().equals("decimal") && type.scale() > DECIMAL_SCALE_MAX);
  }

  private static DeclaredType type(Column column) {
    DeclaredType type = DeclaredType.of(column);
    if (!hasMySqlType(column)) {
      return column.type().isNested()
          ? DeclaredType.named("json")
          : DeclaredType.named("varchar", TEXT_FORM_LENGTH_MAX);
    } else if (type.name().endsWith("char") && type.length() > CHAR_LENGTH_MAX) {
      return type.length() > VARCHAR_LENGTH_MAX
          ? DeclaredType.named("longtext")
          : DeclaredType.named("varchar", type.length());
    }
    return type.name().equals("varbinary") && type.length() > VARBINARY_LENGTH_MAX
        ? DeclaredType.named("longblob")
        : type;
  }

  /** Replaces a collation of Spark with one under which no distinct values are equal. */
  public static String collation(String name) {
    return name.matches("utf8mb4_.*|latin1_.*|binary") ? name : MySqlCollations.BINARY;
  }

  /** Gives the strings of a key a prefix if InnoDB cannot index their whole values. */
  private static TableKey key(TableSchema table, TableKey key) {
    List<Integer> lengths = new ArrayList<>();
    long bytes = 0;
    int fixedBytes = 0;
    for (int i = 0; i < key.columns().size(); i++) {
      Column column = table.column(key.columns().get(i)).orElseThrow();
      DeclaredType type = type(column);
      if (type.length() == null || type.hasMembers()) {
        fixedBytes +=
            type.bits() > 0
                ? (type.bits() + 7) / 8
                : type.name().equals("decimal")
                    ? DecimalLayout.of(type.precision(), type.scale()).size()
                    : Long.BYTES;
        lengths.add(0);
      } else {
        lengths.add(
            Objects.requireNonNullElse(
                key.prefixLength(i), isLarge(type) ? Integer.MAX_VALUE : type.length().intValue()));
        bytes +=
            (long) lengths.get(i)
                * (type.isText() && !isLatin1(column) ? DeclaredType.CHARACTER_BYTES_MAX : 1);
      }
    }
    if (bytes + fixedBytes <= KEY_BYTES_MAX) {
      return key;
    }
    int strings = (int) lengths.stream().filter(length -> length > 0).count();
    int share = (KEY_BYTES_MAX - fixedBytes) / strings / DeclaredType.CHARACTER_BYTES_MAX;
    for (int i = 0; i < lengths.size(); i++) {
      boolean tiny =
          type(table.column(key.columns().get(i)).orElseThrow()).name().startsWith("tiny");
      int limit = tiny ? Math.min(share, TINY_PREFIX_MAX) : share;
      lengths.set(
          i, lengths.get(i) > limit ? limit : Objects.requireNonNullElse(key.prefixLength(i), 0));
    }
    // Distinct values may have the same prefix.
    return new TableKey(key.name(), key.isPrimary(), key.columns(), lengths);
  }

  private static boolean isLarge(DeclaredType type) {
    return type.name().endsWith("text") || type.name().endsWith("blob");
  }

  /** MySQL changes the generated names of constraints when their table is renamed. */
  private static Map<String, TableConstraint> constraints(
      MySqlCreateTable exact, Function<TableName, TableSchema> logged) {
    TableSchema table = exact.table();
    Map<String, TableConstraint> kept = new LinkedHashMap<>();
    exact
        .constraints()
        .forEach(
            (name, constraint) -> {
              boolean portable =
                  constraint instanceof ForeignKey key
                      ? isPortable(key, table, logged.apply(key.parent()))
                      : isPortable(constraint.expressions().get(0), table);
              Matcher generated = GENERATED_NAME.matcher(name);
              String own = generated.matches() ? table.name() + generated.group(1) : name;
              if (portable) {
                kept.put(
                    exact.constraints().containsKey(own) || kept.containsKey(own) ? name : own,
                    constraint);
              }
            });
    return kept;
  }

  /** MySQL rejects a check on a column that its counter or the action of a foreign key sets. */
  private static boolean isPortable(RowExpression check, TableSchema table) {
    Set<Long> assigned = new HashSet<>();
    table.columns().stream()
        .filter(column -> table.identityOf(column).isPresent())
        .forEach(column -> assigned.add(column.id()));
    for (ForeignKey key : TableKey.foreignKeys(table)) {
      key.actions()
          .filter(
              actions ->
                  actions.onDelete() == ReferentialAction.SET_NULL
                      || actions.onUpdate() == ReferentialAction.SET_NULL
                      || actions.onUpdate() == ReferentialAction.CASCADE)
          .ifPresent(actions -> assigned.addAll(key.columnIds()));
    }
    return check.isOfMySql() && !check.readsAny(assigned);
  }

  /**
   * MySQL requires columns of the same type, and keys on their whole values.
   *
   * @param parent null if consumers do not have it
   */
  private static boolean isPortable(ForeignKey key, TableSchema table, TableSchema parent) {
    List<String> columns = TableKey.columnsOf(table, key);
    return key.isEnforced()
        && keysOn(table, columns).findAny().isPresent()
        && (parent == null
            || (keysOn(parent, key.parentColumns())
                    .anyMatch(each -> each.unique() && each.columns().size() == columns.size())
                && kinds(table, columns).equals(kinds(parent, key.parentColumns()))));
  }

  /** Returns the adapted keys that start with the whole values of some columns. */
  private static Stream<TableKey> keysOn(TableSchema table, List<String> columns) {
    return TableKey.of(table).stream()
        .map(key -> key(table, key))
        .filter(
            key ->
                key.columns().size() >= columns.size()
                    && IntStream.range(0, columns.size())
                        .allMatch(
                            i ->
                                key.columns().get(i).equalsIgnoreCase(columns.get(i))
                                    && key.prefixLength(i) == null));
  }

  /** Returns the parts of the types that must be equal on both sides of a foreign key. */
  private static List<String> kinds(TableSchema table, List<String> columns) {
    return columns.stream()
        .map(name -> type(table.column(name).orElseThrow()))
        .map(type -> type.name().replace("var", "") + (type.unsigned() ? " unsigned" : ""))
        .toList();
  }
}
