package io.arrowraft.table;

import static io.arrowraft.table.DataType.BIGINT;
import static io.arrowraft.table.DataType.BINARY;
import static io.arrowraft.table.DataType.INTEGER;
import static io.arrowraft.table.DataType.STRING;
import static io.arrowraft.table.DataType.array;
import static io.arrowraft.table.DataType.field;
import static io.arrowraft.table.DataType.map;
import static io.arrowraft.table.DataType.struct;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.arrowraft.table.codec.TableSchemaCodec;
import io.arrowraft.table.error.CorruptRowException;
import io.arrowraft.table.error.SchemaException;
import io.arrowraft.table.error.ValueException;
import io.arrowraft.table.row.RowReader;
import io.arrowraft.table.row.RowWriter;
import io.arrowraft.table.row.TableKeys;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NestedValuesTest {
  private static final List<DataType> LEAVES =
      List.of(
          DataType.BOOLEAN,
          BIGINT,
          DataType.TINYINT_UNSIGNED,
          DataType.DOUBLE,
          DataType.decimal(30, 2),
          STRING,
          BINARY,
          DataType.DATE,
          DataType.TIMESTAMP);
  private static final List<String> NAMES =
      List.of("a", "zip code", "", "`", "x>,y#1:", " lead", "größe", "comment", "array", "1st");

  private static DataType type(Random random, int depth) {
    return switch (depth == 0 ? 0 : random.nextInt(6)) {
      case 0 -> random.nextInt(10) == 0 ? DataType.VARIANT : leaf(random);
      case 1 -> new DataType.ArrayType(type(random, depth - 1), random.nextBoolean());
      case 2 -> new DataType.MapType(leaf(random), type(random, depth - 1), random.nextBoolean());
      default -> structType(random, depth);
    };
  }

  private static DataType leaf(Random random) {
    return LEAVES.get(random.nextInt(LEAVES.size()));
  }

  /** Returns a struct whose fields look as if some had been dropped and moved. */
  private static DataType structType(Random random, int depth) {
    List<String> names = new ArrayList<>(NAMES);
    Collections.shuffle(names, random);
    List<DataType.Field> fields = new ArrayList<>();
    int id = 0;
    for (String name : names.subList(0, random.nextInt(4))) {
      id += 1 + random.nextInt(2);
      Optional<String> comment =
          Optional.of("it's <" + name + ">").filter(any -> random.nextBoolean());
      fields.add(
          new DataType.Field(id, name, type(random, depth - 1), random.nextBoolean(), comment));
    }
    Collections.shuffle(fields, random);
    return new DataType.StructType(fields, id + random.nextInt(2));
  }

  private static Object value(Random random, DataType.Field part) {
    return part.nullable() && random.nextInt(4) == 0 ? null : value(random, part.type());
  }

  private static Object value(Random random, DataType type) {
    List<DataType.Field> parts = NestedTypes.parts(type);
    return switch (type.kind()) {
      case ARRAY ->
          random.ints(random.nextInt(4)).mapToObj(i -> value(random, parts.get(0))).toList();
      case MAP -> {
        Map<Object, Object> entries = new LinkedHashMap<>();
        for (int left = random.nextInt(4); left > 0; left--) {
          Object key = value(random, parts.get(0));
          if (entries.keySet().stream().noneMatch(other -> NestedValues.equal(key, other))) {
            entries.put(key, value(random, parts.get(1)));
          }
        }
        yield entries;
      }
      case STRUCT ->
          Struct.of(
              parts.stream().map(DataType.Field::name).toList(),
              parts.stream().map(part -> value(random, part)).toList());
      case VARIANT -> Variant.of(new byte[] {1, 0, 0}, new byte[] {12, (byte) random.nextInt()});
      case BOOLEAN -> random.nextBoolean();
      case SMALLINT -> (short) random.nextInt(256);
      case BIGINT -> random.nextLong() >> random.nextInt(64);
      case DOUBLE -> List.of(-0.0, 0.0, Double.NaN, random.nextGaussian()).get(random.nextInt(4));
      case DECIMAL -> BigDecimal.valueOf(random.nextLong(), 2);
      case STRING -> "é".repeat(random.nextInt(50) == 0 ? 20_000 : random.nextInt(40));
      case BINARY -> new byte[random.nextInt(3)];
      case DATE -> LocalDate.ofEpochDay(random.nextInt(100_000) - 50_000);
      default -> Instant.ofEpochMilli(random.nextInt());
    };
  }

  @Property(tries = 500, seed = "1")
  void sqlTextRoundTrips(@ForAll long seed) {
    DataType type = type(new Random(seed), 4);
    assertThat(DataType.parse(type.sql())).isEqualTo(type);
  }

  @Property(tries = 500, seed = "1")
  void valuesRoundTripThroughRowsAndDefaults(@ForAll long seed) {
    Random random = new Random(seed);
    DataType type = type(random, 4);
    Object value = value(random, type);
    TableSchema schema =
        TableSchema.builder(1, TableName.parse("a.b"))
            .column("first", type, true, value)
            .column("last", STRING)
            .build();
    byte[] row =
        new RowWriter()
            .write(schema, new Object[] {ColumnValue.canonical("c", type, value), "end"});

    Object[] read =
        new RowReader(schema).read(TableKeys.rowKey(schema, List.of(), new Object[0], 1), row);

    assertThat(read[0]).matches(found -> NestedValues.equal(found, value), "equals " + value);
    assertThat(NestedValues.hash(read[0])).isEqualTo(NestedValues.hash(value));
    assertThat(read[1]).isEqualTo("end");
    assertThat(TableSchemaCodec.decode(TableSchemaCodec.encode(schema))).isEqualTo(schema);
  }

  @Property(tries = 2000, seed = "1")
  void corruptBytesAreDecodedOrReportedAsCorrupt(@ForAll long seed) {
    Random random = new Random(seed);
    DataType type = array(type(random, 3));
    byte[] bytes = NestedValues.encode(type, ColumnValue.canonical("c", type, value(random, type)));
    bytes[random.nextInt(Math.min(bytes.length, 40))] = (byte) random.nextInt();
    byte[] corrupt =
        random.nextBoolean() ? bytes : Arrays.copyOf(bytes, random.nextInt(bytes.length));

    Throwable failure = catchThrowable(() -> NestedValues.decode(type, corrupt));

    if (failure != null) {
      assertThat(failure).isInstanceOf(CorruptRowException.class);
    }
  }

  @Test
  void storedBytesAreStable() {
    assertThat(hex(array(INTEGER), Arrays.asList(7, null, 300))).isEqualTo("0103020306072c01");
    assertThat(hex(map(STRING, INTEGER), Map.of("a", 1))).isEqualTo("010202046101");
    assertThat(
            hex(
                DataType.parse("STRUCT<b#3: INTEGER, a#1: INTEGER, c#4: DATE>"),
                Map.of("a", 1, "b", 2)))
        .isEqualTo("01030203040102");
    assertThat(hex(DataType.VARIANT, Variant.NULL)).isEqualTo("0102060801000000");
  }

  private static String hex(DataType type, Object value) {
    return HexFormat.of()
        .formatHex(NestedValues.encode(type, ColumnValue.canonical("c", type, value)));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 127, 128, 255, 256, 32_767, 32_768, 65_535, 65_536})
  void arraysRoundTripAtEveryOffsetWidth(int size) {
    for (Long element : Arrays.asList(1L, null)) {
      List<Long> elements = Collections.nCopies(size, element);
      assertThat(NestedValues.decode(array(BIGINT), NestedValues.encode(array(BIGINT), elements)))
          .isEqualTo(elements);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "03",
        "01",
        "010502",
        "04ffffffff",
        "01010401",
        "0103020102ff",
        "0102040201ff"
      })
  void rejectsMalformedLayout(String hex) {
    assertThatThrownBy(() -> NestedValues.decode(array(BINARY), HexFormat.of().parseHex(hex)))
        .isInstanceOf(CorruptRowException.class);
  }

  @Test
  void convertsJavaArraysAndMatchesFieldsByName() {
    DataType type = struct(field("ids", array(BIGINT)), field("note", STRING));
    assertThat(ColumnValue.canonical("c", type, Map.of("IDS", new int[] {1, 2})))
        .isEqualTo(Struct.of(List.of("ids", "note"), Arrays.asList(List.of(1L, 2L), null)));
  }

  @Test
  void errorsNameThePartOfTheValue() {
    DataType type =
        DataType.parse(
            "ARRAY<STRUCT<n: TINYINT NOT NULL, m: MAP<BIGINT, DATE NOT NULL>> NOT NULL>");
    assertRejected(type, Collections.singletonList(null), "c.element must not be NULL");
    assertRejected(type, List.of(Map.of()), "c.element.n must not be NULL");
    assertRejected(type, List.of(Map.of("n", 300)), "c.element.n has type TINYINT");
    assertRejected(type, List.of(Map.of("x", 1)), "has no field x");
    assertRejected(
        type,
        List.of(Map.of("n", 1, "m", Collections.singletonMap(null, null))),
        "c.element.m.key must not be NULL");
    assertRejected(
        type,
        List.of(Map.of("n", 1, "m", Collections.singletonMap(1, null))),
        "c.element.m.value must not be NULL");
    assertRejected(map(BIGINT, INTEGER), Map.of(1, 1, 1L, 2), "duplicate key 1");
    assertRejected(
        map(BINARY, INTEGER), Map.of(new byte[] {9}, 1, new byte[] {9}, 2), "duplicate key X'09'");
  }

  private static void assertRejected(DataType type, Object value, String message) {
    assertThatThrownBy(() -> ColumnValue.canonical("c", type, value))
        .isInstanceOf(ValueException.class)
        .hasMessageContaining(message);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ARRAY",
        "ARRAY<>",
        "ARRAY<DATE",
        "ARRAY<DATE> x",
        "MAP<DATE>",
        "MAP<VARIANT, DATE>",
        "MAP<ARRAY<MAP<DATE, DATE>>, DATE>",
        "STRUCT<a: DATE, A: DATE>",
        "STRUCT<a: DATE, b#1: DATE>",
        "STRUCT#1<a#2: DATE>",
        "STRUCT<a#999999999: DATE>",
        "STRUCT<`a: DATE>"
      })
  void rejectsInvalidTypes(String sql) {
    assertThatThrownBy(() -> DataType.parse(sql)).isInstanceOf(SchemaException.class);
  }

  @Test
  void storesSchemasWhoseTypesExceed64KiB() {
    DataType wide =
        struct(
            IntStream.range(0, 5_000)
                .mapToObj(i -> field("größe_" + i, BIGINT))
                .toArray(DataType.Field[]::new));
    TableSchema schema = TableSchema.builder(1, TableName.parse("a.b")).column("c", wide).build();
    assertThat(TableSchemaCodec.decode(TableSchemaCodec.encode(schema))).isEqualTo(schema);
  }

  @Test
  void mapsKeepTheirOrderButAreEqualInAnyOrder() {
    Map<String, Integer> descending = new TreeMap<>(Map.of("a", 1, "b", 2)).descendingMap();
    DataType type = map(STRING, INTEGER);
    Object read =
        NestedValues.decode(
            type, NestedValues.encode(type, ColumnValue.canonical("c", type, descending)));
    assertThat(read).hasToString("{b=2, a=1}");
    assertThat(NestedValues.equal(read, new TreeMap<>(Map.of("a", 1, "b", 2)))).isTrue();
    assertThat(NestedValues.equal(read, Map.of("a", 2, "b", 1))).isFalse();
    assertThat(NestedValues.equal(Map.of(new byte[] {1}, 1), Map.of(new byte[] {2}, 1))).isFalse();
  }

  @Test
  void limitsDepth() {
    DataType deepest = DataType.parse("ARRAY<".repeat(64) + "DATE" + ">".repeat(64));
    assertThatThrownBy(() -> array(deepest)).hasMessageContaining("at most 64 levels");
    assertThatThrownBy(() -> DataType.parse("ARRAY<".repeat(100_000)))
        .hasMessageContaining("at most 64 levels");
  }

  @Test
  void logicalTypesIgnoreIdsAndComments() {
    assertThat(NestedTypes.logical(DataType.parse("ARRAY<STRUCT#9<a#4: STRING COMMENT 'x'>>")))
        .isEqualTo(array(struct(field("a", STRING))));
  }

  @ParameterizedTest
  @ValueSource(strings = {"ARRAY<DATE>", "MAP<DATE, DATE>", "STRUCT<a: DATE>", "VARIANT"})
  void rejectsNestedKeysAndIndexes(String sql) {
    TableSchema.Builder table =
        TableSchema.builder(1, TableName.parse("a.b")).required("c", DataType.parse(sql));
    assertThatThrownBy(table.primaryKey("c")::build)
        .hasMessageContaining("column c cannot be part of a key or an index");
    assertThatThrownBy(table.primaryKey().index("i", false, "c")::build)
        .hasMessageContaining("column c cannot be part of a key or an index");
  }
}
