package io.arrowraft.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.table.change.SchemaStep;
import io.arrowraft.table.encoding.KeyBuilder;
import io.arrowraft.table.error.SchemaException;
import io.arrowraft.table.error.ValueException;
import io.arrowraft.table.row.TableKeys;
import java.time.Duration;
import java.time.Period;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DomainTypesTest {
  private static Object canonical(String type, Object value) {
    return ColumnValue.canonical("c", DataType.parse(type), value);
  }

  private static void assertRejected(String type, Object value, String message) {
    assertThatThrownBy(() -> canonical(type, value))
        .isInstanceOf(ValueException.class)
        .hasMessageContaining(message);
  }

  @Test
  void sqlTextRoundTrips() {
    for (String sql :
        List.of(
            "VARCHAR(0)",
            "CHAR(3) COLLATE UNICODE_CI",
            "STRING COLLATE UTF8_LCASE",
            "INTERVAL YEAR",
            "INTERVAL HOUR TO SECOND",
            "VOID",
            "MAP<CHAR(2), STRUCT<a: INTERVAL DAY TO MINUTE NOT NULL, b: ARRAY<VOID>>>")) {
      assertThat(DataType.parse(sql).sql()).isEqualTo(sql);
    }
    assertThat(DataType.parse("string collate utf8_binary")).isEqualTo(DataType.STRING);
    for (String sql :
        List.of("VARCHAR", "CHAR(65536)", "INTERVAL MONTH TO DAY", "INTERVAL HOUR TO DAY")) {
      assertThatThrownBy(() -> DataType.parse(sql)).as(sql).isInstanceOf(SchemaException.class);
    }
  }

  @Test
  void lengthsCountCodePointsAndIgnoreExcessTrailingSpaces() {
    assertThat(canonical("VARCHAR(2)", "😀😀")).isEqualTo("😀😀");
    assertThat(canonical("VARCHAR(3)", "a")).isEqualTo("a");
    assertThat(canonical("VARCHAR(3)", "a     ")).isEqualTo("a  ");
    assertThat(canonical("CHAR(3)", "😀")).isEqualTo("😀  ");
    assertThat(canonical("CHAR(3)", "abc ")).isEqualTo("abc");
    assertRejected(
        "VARCHAR(3)", "abcd ", "VARCHAR(3) and cannot hold 'abcd ', which has 5 characters");
    assertRejected("CHAR(3)", "abc\t", "CHAR(3) and cannot hold");
    assertRejected("ARRAY<VARCHAR(1)>", List.of("ab"), "Column c.element has type VARCHAR(1)");
    assertRejected("MAP<CHAR(2), INTEGER>", Map.of("a", 1, "a ", 2), "duplicate key");
  }

  @Test
  void intervalsMustBeMultiplesOfTheirLastField() {
    assertThat(canonical("INTERVAL MONTH", Period.ofMonths(14))).isEqualTo(Period.of(1, 2, 0));
    assertThat(canonical("INTERVAL SECOND", Duration.ofNanos(1_999)))
        .isEqualTo(Duration.ofNanos(1_000));
    assertRejected("INTERVAL YEAR", Period.ofMonths(14), "whole years");
    assertRejected("INTERVAL YEAR TO MONTH", Period.ofDays(1), "whole months");
    assertRejected("INTERVAL DAY TO HOUR", Duration.ofMinutes(-90), "whole hours");
    assertRejected("INTERVAL DAY", Duration.ofDays(Integer.MAX_VALUE), "out of range");
    assertRejected("INTERVAL DAY", 5L, "does not accept the Long value 5");
    assertRejected("VOID", true, "holds only NULL");
  }

  @Test
  void extremeIntervalsRoundTripAndSortAsKeys() {
    DataType type = DataType.parse("INTERVAL DAY TO SECOND");
    byte[] previous = new byte[0];
    for (long micros : new long[] {Long.MIN_VALUE, -1, 0, 1, Long.MAX_VALUE}) {
      Duration value = Duration.of(micros, ChronoUnit.MICROS);
      assertThat(NestedValues.decode(type, NestedValues.encode(type, value))).isEqualTo(value);
      KeyBuilder key = new KeyBuilder();
      TableKeys.appendDatum(key, type, value);
      assertThat(Arrays.compareUnsigned(previous, key.toByteArray())).isNegative();
      previous = key.toByteArray();
    }
  }

  @Test
  void widensOnlyToTypesThatHoldEveryValue() {
    Map<String, Boolean> changes =
        Map.of(
            "VARCHAR(3) > VARCHAR(4)", true,
            "CHAR(3) > VARCHAR(3)", true,
            "VARCHAR(3) > STRING", true,
            "STRING > STRING COLLATE UNICODE", true,
            "VOID > ARRAY<DATE>", true,
            "VARCHAR(3) > VARCHAR(2)", false,
            "CHAR(3) > CHAR(4)", false,
            "STRING > VARCHAR(100)", false,
            "INTERVAL YEAR > BIGINT", false,
            "SMALLINT > INTERVAL DAY", false);
    changes.forEach(
        (change, allowed) -> {
          String[] types = change.split(" > ", 2);
          assertThat(SchemaStep.isWider(DataType.parse(types[0]), DataType.parse(types[1])))
              .as(change)
              .isEqualTo(allowed);
        });
  }
}
