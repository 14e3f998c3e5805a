package io.arrowraft.table.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnValue;
import io.arrowraft.table.DataType;
import io.arrowraft.table.NestedTypes;
import io.arrowraft.table.NestedValues;
import io.arrowraft.table.SchemaEdit;
import io.arrowraft.table.SchemaEdit.AddField;
import io.arrowraft.table.SchemaEdit.DropField;
import io.arrowraft.table.SchemaEdit.DropNotNull;
import io.arrowraft.table.SchemaEdit.EditField;
import io.arrowraft.table.SchemaEdit.MoveColumn;
import io.arrowraft.table.SchemaEdit.RenameColumn;
import io.arrowraft.table.SchemaEdit.WidenColumn;
import io.arrowraft.table.Struct;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.codec.TableSchemaCodec;
import io.arrowraft.table.error.SchemaException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FieldEditorTest {
  private static final List<String> COLUMN = List.of("c");
  private static final List<String> ITEM = List.of("c", "items", "element");
  private static final Map<String, Object> VALUE =
      Map.of("id", 1, "note", "old", "items", List.of(Map.of("n", 2)));
  private static final TableSchema TABLE =
      TableSchema.builder(1, TableName.parse("a.b"))
          .column(
              "c",
              DataType.parse(
                  "STRUCT<id: INTEGER NOT NULL, items: ARRAY<STRUCT<n: INTEGER> NOT NULL>, note: STRING>"),
              true,
              VALUE)
          .column("m", DataType.parse("MAP<STRUCT<x: INTEGER, y: INTEGER>, FLOAT>"))
          .build();

  private static TableSchema edited(SchemaEdit... edits) {
    return SchemaStep.edited(TABLE, List.of(edits));
  }

  private static AddField add(List<String> parent, String name) {
    return new AddField(parent, name, DataType.STRING, Optional.empty());
  }

  private static byte[] write(TableSchema schema, Object value) {
    Column column = schema.columns().get(0);
    DataType former = schema.columnForWrites(column).declared();
    return NestedValues.encode(
        column.declared(), ColumnValue.canonical("c", column.declared(), former, value));
  }

  private static Struct read(TableSchema schema, byte[] stored) {
    return (Struct) NestedValues.decode(schema.columns().get(0).declared(), stored);
  }

  @Test
  void storedValuesAndDefaultsFollowTheirFields() {
    TableSchema after =
        edited(
            new EditField(COLUMN, new RenameColumn("note", "text")),
            new EditField(COLUMN, new RenameColumn("id", "note")),
            new EditField(COLUMN, new MoveColumn("text", Optional.empty())),
            new EditField(ITEM, new WidenColumn("n", DataType.BIGINT)),
            add(ITEM, "unit"));

    Struct read = read(after, write(TABLE, VALUE));

    assertThat(read).hasToString("{text: old, note: 1, items: [{n: 2, unit: null}]}");
    assertThat(((Struct) ((List<?>) read.get("items")).get(0)).get("n")).isEqualTo(2L);
    assertThat(after.columns().get(0).defaultValue()).contains(read);
    assertThat(after.columns().get(0).originDefault()).contains(read);
    assertThat(read(after, write(after, read))).isEqualTo(read);
  }

  @Test
  void readdedNameDoesNotResurrectValuesAfterTheSchemaWasStored() {
    TableSchema dropped =
        TableSchemaCodec.decode(TableSchemaCodec.encode(edited(new DropField(COLUMN, "note"))));
    TableSchema readded = SchemaStep.edited(dropped, List.of(add(COLUMN, "note")));

    assertThat(read(readded, write(TABLE, VALUE)).get("note")).isNull();
  }

  @Test
  void writersUseTheNewRangeOnlyOnceThePreviousSchemaHasExpired() {
    TableSchema changing =
        edited(
            add(ITEM, "unit"),
            new EditField(COLUMN, new WidenColumn("id", DataType.BIGINT)),
            new EditField(List.of("c", "items"), new DropNotNull("element")));
    Map<String, Object> added = Map.of("id", 1, "items", List.of(Map.of("unit", "kg")));
    Map<String, Object> wide = Map.of("id", 1L << 40);
    Map<String, Object> withNull = Map.of("id", 1, "items", Collections.singletonList(null));

    assertThatThrownBy(() -> write(changing, added))
        .hasMessageContaining("c.items.element.unit is still being added");
    assertThatThrownBy(() -> write(changing, wide)).hasMessageContaining("c.id has type INTEGER");
    assertThatThrownBy(() -> write(changing, withNull))
        .hasMessageContaining("c.items.element must not be NULL");
    assertThat(write(changing, VALUE)).isEqualTo(write(TABLE, VALUE));
    for (Object value : List.of(added, wide, withNull)) {
      byte[] stored = write(OnlineAlteration.retired(changing), value);
      // A writer that is one version behind keeps these values when it rewrites the row.
      assertThat(NestedValues.encode(changing.columns().get(0).declared(), read(changing, stored)))
          .isEqualTo(stored);
    }
  }

  @Test
  void widenedFloatAcceptsOnlyFloatsDuringTheChange() {
    TableSchema changing =
        edited(new EditField(List.of("m"), new WidenColumn("value", DataType.DOUBLE)));
    Column column = changing.columns().get(1);
    assertThatThrownBy(
            () ->
                ColumnValue.canonical(
                    "m",
                    column.declared(),
                    changing.columnForWrites(column).declared(),
                    Map.of(Map.of("x", 1), 0.1)))
        .hasMessageContaining("m.value has type FLOAT");
  }

  @Test
  void previousTypeDescribesOnlyCompatibleChanges() {
    assertThat(describes(add(ITEM, "unit"))).isTrue();
    assertThat(describes(new EditField(COLUMN, new RenameColumn("note", "text")))).isTrue();
    assertThat(describes(new DropField(COLUMN, "note"), add(COLUMN, "note"))).isFalse();
    assertThat(describes(new EditField(ITEM, new WidenColumn("n", DataType.BIGINT)))).isFalse();
    assertThat(describes(new EditField(COLUMN, new DropNotNull("id")))).isFalse();
  }

  private static boolean describes(SchemaEdit... edits) {
    return NestedTypes.describes(
        TABLE.columns().get(0).declared(), edited(edits).columns().get(0).declared());
  }

  @Test
  void rejectsInvalidEdits() {
    assertRejected("two fields named NOTE", add(COLUMN, "NOTE"));
    assertRejected("field c.note has type STRING and no fields", add(List.of("c", "note"), "x"));
    assertRejected("only the fields of a STRUCT", add(List.of("c", "items"), "x"));
    assertRejected("column c has no field named x", add(List.of("c", "x"), "y"));
    assertRejected("only field of its struct", new DropField(ITEM, "n"));
    assertRejected("keys could become equal", new DropField(List.of("m", "key"), "x"));
    assertRejected("key of a map", new EditField(List.of("m"), new DropNotNull("key")));
    assertRejected(
        "c.id has type INTEGER and cannot be changed",
        new EditField(COLUMN, new WidenColumn("id", DataType.TINYINT)));
    assertRejected("c.id is NOT NULL", new DropField(COLUMN, "id"));
    assertRejected(
        "c.id is NOT NULL",
        new EditField(COLUMN, new DropNotNull("id")),
        new DropField(COLUMN, "id"));
  }

  private static void assertRejected(String message, SchemaEdit... edits) {
    assertThatThrownBy(() -> edited(edits))
        .isInstanceOf(SchemaException.class)
        .hasMessageContaining(message);
  }
}
