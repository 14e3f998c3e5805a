package io.arrowraft.spark.planner.pushdown;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.ScalarFunction;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.table.DataType;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.change.SchemaStep;
import io.arrowraft.table.collation.Collation;
import io.arrowraft.table.row.TableKeys;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TikvKeyRangesTest {
  private static final TableSchema BY_NUMBER =
      TableSchema.builder(7, TableName.parse("shop.orders"))
          .required("id", DataType.BIGINT)
          .column("price", DataType.decimal(15, 2))
          .primaryKey("id")
          .build();

  private static final TableSchema BY_COLUMNS =
      TableSchema.builder(8, TableName.parse("shop.lines"))
          .required("order", DataType.BIGINT)
          .required("day", DataType.DATE)
          .required("line", DataType.INTEGER)
          .primaryKey("order", "day", "line")
          .build();

  private static final DataType UNSIGNED = DataType.BIGINT_UNSIGNED.valueType();

  private static final TableSchema BY_UNSIGNED =
      TableSchema.builder(9, TableName.parse("shop.counts"))
          .required("id", DataType.BIGINT_UNSIGNED)
          .required("part", DataType.TINYINT_UNSIGNED)
          .primaryKey("id", "part")
          .build();

  /** Boundary values of an unsigned key. */
  private static final List<BigDecimal> IDS =
      List.of(
          BigDecimal.ZERO,
          BigDecimal.ONE,
          new BigDecimal(Long.MAX_VALUE),
          new BigDecimal("9223372036854775808"),
          new BigDecimal("18446744073709551615"));

  private static Expression compare(
      TableSchema schema, ScalarFunction function, int column, long value) {
    DataType type = schema.columns().get(column).type();
    return Expression.predicate(
        function, Expression.column(column, type), Expression.Literal.of(type, value));
  }

  @Test
  void withoutFiltersTheWholeTableIsRead() {
    assertThat(TikvKeyRanges.of(BY_NUMBER, List.of())).containsExactly(TableKeys.tableRange(7));
  }

  @Test
  void boundsOnTheIntegerKeyNarrowTheRange() {
    assertThat(
            TikvKeyRanges.of(
                BY_NUMBER,
                List.of(
                    compare(BY_NUMBER, ScalarFunction.GREATER, 0, 10),
                    compare(BY_NUMBER, ScalarFunction.LESS_OR_EQUAL, 0, 20))))
        .containsExactly(TableKeys.handleRange(7, 11, 20));
  }

  @Test
  void contradictoryFiltersSelectNoRange() {
    assertThat(
            TikvKeyRanges.of(
                BY_NUMBER,
                List.of(
                    compare(BY_NUMBER, ScalarFunction.EQUAL, 0, 10),
                    compare(BY_NUMBER, ScalarFunction.EQUAL, 0, 20))))
        .isEmpty();
    assertThat(
            TikvKeyRanges.of(
                BY_NUMBER, List.of(compare(BY_NUMBER, ScalarFunction.LESS, 0, Long.MIN_VALUE))))
        .isEmpty();
  }

  @Test
  void inListBecomesSortedPointRanges() {
    Expression in =
        Expression.predicate(
            ScalarFunction.IN,
            Expression.column(0, DataType.BIGINT),
            Expression.Literal.of(30),
            Expression.Literal.of(10),
            Expression.Literal.nullOf(DataType.BIGINT));
    assertThat(
            TikvKeyRanges.of(
                BY_NUMBER, List.of(in, compare(BY_NUMBER, ScalarFunction.LESS, 0, 30))))
        .containsExactly(TableKeys.handleRange(7, 10, 10));
  }

  @Test
  void leadingColumnsOfACompositeKeyNarrowTheRange() {
    byte[] low = TableKeys.rowKey(BY_COLUMNS, new Object[] {5L, LocalDate.of(2020, 1, 2), 3}, 0);
    byte[] high = TableKeys.rowKey(BY_COLUMNS, new Object[] {5L, LocalDate.of(2020, 1, 4), 9}, 0);
    byte[] out = TableKeys.rowKey(BY_COLUMNS, new Object[] {5L, LocalDate.of(2020, 1, 5), 1}, 0);
    List<KeyRange> ranges =
        TikvKeyRanges.of(
            BY_COLUMNS,
            List.of(
                compare(BY_COLUMNS, ScalarFunction.EQUAL, 0, 5),
                compare(
                    BY_COLUMNS,
                    ScalarFunction.GREATER_OR_EQUAL,
                    1,
                    LocalDate.of(2020, 1, 2).toEpochDay()),
                compare(
                    BY_COLUMNS, ScalarFunction.LESS, 1, LocalDate.of(2020, 1, 5).toEpochDay())));
    assertThat(ranges).hasSize(1);
    assertThat(ranges.get(0).contains(Bytes.copyOf(low))).isTrue();
    assertThat(ranges.get(0).contains(Bytes.copyOf(high))).isTrue();
    assertThat(ranges.get(0).contains(Bytes.copyOf(out))).isFalse();
  }

  @Test
  void filterOnNonLeadingKeyColumnDoesNotNarrowRange() {
    assertThat(
            TikvKeyRanges.of(BY_COLUMNS, List.of(compare(BY_COLUMNS, ScalarFunction.EQUAL, 2, 1))))
        .containsExactly(TableKeys.tableRange(8));
  }

  @Test
  void leavesEveryConditionThatTheRangesDoNotImply() {
    Expression first = compare(BY_COLUMNS, ScalarFunction.EQUAL, 0, 5);
    Expression second = compare(BY_COLUMNS, ScalarFunction.EQUAL, 0, 7);
    Expression line = compare(BY_COLUMNS, ScalarFunction.EQUAL, 2, 1);
    Expression either = Expression.predicate(ScalarFunction.OR, first, second);
    Expression mixed =
        Expression.predicate(
            ScalarFunction.OR, Expression.predicate(ScalarFunction.AND, first, line), second);

    KeySelection keys = TikvKeyRanges.rows(BY_COLUMNS, List.of(either, mixed, line));

    assertThat(keys.expressed()).containsExactly(either);
    assertThat(keys.remaining()).containsExactly(mixed, line);
    assertThat(keys.points()).isFalse();
  }

  @Test
  void selectsSingleKeysOnlyForValuesOfAUniqueKey() {
    Expression five = compare(BY_NUMBER, ScalarFunction.EQUAL, 0, 5);
    assertThat(TikvKeyRanges.rows(BY_NUMBER, List.of(five)).points()).isTrue();
    TableSchema added =
        SchemaStep.addIndex(
            TableSchema.builder(7, TableName.parse("shop.seats"))
                .column("seat", DataType.BIGINT)
                .build(),
            "by_seat",
            true,
            List.of("seat"));
    IndexSchema index = added.indexes().get(0);
    Expression isNull =
        Expression.predicate(ScalarFunction.IS_NULL, Expression.column(0, DataType.BIGINT));

    assertThat(TikvKeyRanges.entries(added, index, List.of(five)).points()).isTrue();
    assertThat(TikvKeyRanges.entries(added, index, List.of(isNull)).points()).isFalse();
    assertThat(TikvKeyRanges.entries(added, index, List.of()).points()).isFalse();
  }

  private static Expression unsigned(ScalarFunction function, @Nullable String... literals) {
    List<Expression> arguments = new ArrayList<>(List.of(Expression.column(0, UNSIGNED)));
    for (String literal : literals) {
      BigDecimal value = literal == null ? null : new BigDecimal(literal);
      DataType type =
          value == null || value.scale() == 0 ? UNSIGNED : DataType.decimal(21, value.scale());
      arguments.add(
          value == null ? Expression.Literal.nullOf(type) : Expression.Literal.of(type, value));
    }
    return new Expression.Call(function, arguments, DataType.BOOLEAN);
  }

  /** Returns the ids whose rows are in the selected ranges. Each id has parts from 0 to 255. */
  private static List<BigDecimal> idsWithin(Expression... conditions) {
    List<KeyRange> ranges = TikvKeyRanges.of(BY_UNSIGNED, List.of(conditions));
    return IDS.stream()
        .filter(
            id -> {
              boolean first = holds(ranges, id, 0);
              assertThat(holds(ranges, id, 255)).isEqualTo(first);
              return first;
            })
        .toList();
  }

  private static boolean holds(List<KeyRange> ranges, BigDecimal id, int part) {
    Bytes key = Bytes.copyOf(TableKeys.rowKey(BY_UNSIGNED, new Object[] {id, (short) part}, 0));
    return ranges.stream().anyMatch(range -> range.contains(key));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "-1",
        "-0.5",
        "0",
        "0.5",
        "1",
        "9223372036854775807",
        "9223372036854775807.5",
        "9223372036854775808",
        "18446744073709551615",
        "18446744073709551616",
        "99999999999999999999"
      })
  void comparisonsOnUnsignedKeySelectExactlyMatchingIds(String literal) {
    BigDecimal bound = new BigDecimal(literal);
    Map<ScalarFunction, IntPredicate> truths =
        Map.of(
            ScalarFunction.EQUAL, order -> order == 0,
            ScalarFunction.LESS, order -> order < 0,
            ScalarFunction.LESS_OR_EQUAL, order -> order <= 0,
            ScalarFunction.GREATER, order -> order > 0,
            ScalarFunction.GREATER_OR_EQUAL, order -> order >= 0);
    truths.forEach(
        (function, truth) ->
            assertThat(idsWithin(unsigned(function, literal)))
                .as("%s %s", function, literal)
                .isEqualTo(IDS.stream().filter(id -> truth.test(id.compareTo(bound))).toList()));
  }

  @Test
  void inListOnUnsignedKeyBecomesSortedRanges() {
    Expression in =
        unsigned(ScalarFunction.IN, "18446744073709551615", "-1", null, "1", "9223372036854775808");
    assertThat(TikvKeyRanges.of(BY_UNSIGNED, List.of(in)))
        .hasSize(3)
        .isSortedAccordingTo(Comparator.comparing(KeyRange::start));
    assertThat(idsWithin(in)).containsExactly(IDS.get(1), IDS.get(3), IDS.get(4));
    assertThat(
            idsWithin(
                in,
                unsigned(ScalarFunction.GREATER, "1"),
                unsigned(ScalarFunction.LESS, "18446744073709551615")))
        .containsExactly(IDS.get(3));
  }

  @Test
  void outOfRangeUnsignedValuesSelectNoRange() {
    for (Expression never :
        List.of(
            unsigned(ScalarFunction.EQUAL, "-1"),
            unsigned(ScalarFunction.IN, "-1", "18446744073709551616"),
            unsigned(ScalarFunction.IN, null, null),
            unsigned(ScalarFunction.LESS, "-1"),
            unsigned(ScalarFunction.GREATER, "18446744073709551616"))) {
      assertThat(TikvKeyRanges.of(BY_UNSIGNED, List.of(never))).as("%s", never).isEmpty();
    }
  }

  @Test
  void equalityOnUnsignedColumnLetsNextColumnNarrowRange() {
    Expression id = unsigned(ScalarFunction.EQUAL, "9223372036854775808");
    List<KeyRange> ranges =
        TikvKeyRanges.of(
            BY_UNSIGNED,
            List.of(id, compare(BY_UNSIGNED, ScalarFunction.GREATER_OR_EQUAL, 1, 128)));
    assertThat(holds(ranges, IDS.get(3), 127)).isFalse();
    assertThat(holds(ranges, IDS.get(3), 128)).isTrue();
    assertThat(holds(ranges, IDS.get(4), 128)).isFalse();
  }

  @Test
  void rangesOfACollatedKeyContainEveryRowThatMatchesByBytes() {
    List<String> texts =
        List.of("", " ", "a", "A", "a ", "a\t", "a b", "ab", "B", "_", "ß", "ss", "é", "中");
    Map<ScalarFunction, BiPredicate<String, String>> comparisons =
        Map.of(
            ScalarFunction.EQUAL,
            String::equals,
            ScalarFunction.IN,
            String::equals,
            ScalarFunction.STARTS_WITH,
            String::startsWith,
            ScalarFunction.LESS,
            (text, bound) -> text.compareTo(bound) < 0,
            ScalarFunction.GREATER,
            (text, bound) -> text.compareTo(bound) > 0);
    for (Collation collation : Collation.values()) {
      TableSchema table =
          TableSchema.builder(10, TableName.parse("shop.words"))
              .required("word", DataType.parse("STRING COLLATE " + collation.name()))
              .primaryKey("word")
              .build();
      for (String operand : texts) {
        comparisons.forEach(
            (function, matches) -> {
              Expression condition =
                  Expression.predicate(
                      function,
                      Expression.column(0, DataType.STRING),
                      Expression.Literal.of(operand));
              KeySelection keys = TikvKeyRanges.rows(table, List.of(condition));
              assertThat(keys.points())
                  .isEqualTo(function == ScalarFunction.EQUAL || function == ScalarFunction.IN);
              assertThat(texts)
                  .as("%s %s '%s'", collation, function, operand)
                  .filteredOn(text -> matches.test(text, operand))
                  .map(text -> Bytes.wrap(TableKeys.rowKey(table, new Object[] {text}, 0)))
                  .allMatch(key -> keys.ranges().stream().anyMatch(range -> range.contains(key)));
            });
      }
    }
  }
}
