package io.arrowraft.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SchemaStepTest {
  private static final TableSchema BEFORE =
      TableSchema.builder(3, TableName.parse("shop.people"))
          .required("id", DataType.BIGINT)
          .column("mail", DataType.STRING)
          .required("age", DataType.INTEGER)
          .primaryKey("id")
          .autoId(new AutoId.Random(5))
          .build();

  @Test
  void addsAndDropsIndexWithoutReusingItsId() {
    TableSchema added = SchemaStep.addIndex(BEFORE, "by_mail", true, List.of("MAIL"));
    IndexSchema index = added.index("by_mail").orElseThrow();
    assertThat(index)
        .isEqualTo(new IndexSchema(1, "by_mail", List.of(2L), true, SchemaState.DELETE_ONLY));
    assertThat(added.schemaVersion()).isEqualTo(2);
    TableSchema open = SchemaStep.index(added, 1, SchemaState.PUBLIC);
    assertThat(open.index("by_mail").orElseThrow().state().reads()).isTrue();
    TableSchema gone = SchemaStep.index(open, 1, SchemaState.ABSENT);
    assertThat(gone.indexes()).isEmpty();
    TableSchema again = SchemaStep.addIndex(gone, "by_mail", true, List.of("mail"));
    assertThat(again.index("by_mail").orElseThrow().id()).isEqualTo(2);
    assertThat(TableSchemaCodec.decode(TableSchemaCodec.encode(again))).isEqualTo(again);
    assertThatThrownBy(() -> SchemaStep.addIndex(again, "By_Mail", true, List.of("mail")))
        .isInstanceOf(SchemaException.class);
  }

  /** A step that kept the version would leave clients with a cached schema that is out of date. */
  @Test
  void stepsOnTheWholeTableAdvanceTheSchemaVersion() {
    assertThat(
            List.of(
                SchemaStep.renamed(BEFORE, TableName.parse("shop.other")),
                SchemaStep.truncated(BEFORE, 99),
                SchemaStep.replaced(BEFORE, BEFORE, 99),
                SchemaStep.table(BEFORE, SchemaState.DELETE_ONLY),
                SchemaStep.skippingIds(BEFORE, 0)))
        .extracting(TableSchema::schemaVersion)
        .containsOnly(BEFORE.schemaVersion() + 1);
  }

  @Test
  void newColumnIsWrittenBeforeItIsVisible() {
    TableSchema added =
        SchemaStep.addColumns(
            BEFORE, List.of(new Column(1, "city", DataType.STRING, false, Optional.of("Ulm"))));
    assertThat(added.column("city")).isEmpty();
    assertThat(added.asWritten()).isSameAs(added);
    TableSchema written = SchemaStep.columns(added, List.of("city"), SchemaState.WRITE_ONLY);
    assertThat(written.column("city")).isEmpty();
    assertThat(written.asWritten().column("city"))
        .map(Column::defaultValue)
        .contains(Optional.of("Ulm"));
    assertThat(TableSchemaCodec.decode(TableSchemaCodec.encode(written))).isEqualTo(written);
    TableSchema open = SchemaStep.columns(written, List.of("city"), SchemaState.PUBLIC);
    assertThat(open.columns())
        .extracting(Column::name)
        .containsExactly("id", "mail", "age", "city");
    assertThat(open.asWritten()).isSameAs(open);
    assertThatThrownBy(
            () ->
                SchemaStep.addColumns(
                    BEFORE, List.of(Column.of(1, "city", DataType.STRING, false))))
        .isInstanceOf(SchemaException.class)
        .hasMessageContaining("city");
  }

  @Test
  void droppedColumnKeepsDefaultForOlderReaders() {
    TableSchema leaving = SchemaStep.columns(BEFORE, List.of("age"), SchemaState.WRITE_ONLY);
    assertThat(leaving.column("age")).isEmpty();
    assertThat(leaving.asWritten().column("age"))
        .map(Column::defaultValue)
        .contains(Optional.of(0));
    TableSchema gone =
        SchemaStep.columns(
            SchemaStep.columns(leaving, List.of("age"), SchemaState.DELETE_ONLY),
            List.of("age"),
            SchemaState.ABSENT);
    assertThat(gone.columns()).hasSize(2);
    TableSchema other =
        SchemaStep.addColumns(gone, List.of(Column.of(1, "age", DataType.DATE, true)));
    assertThat(other.evolution().columns().get(0).column().id()).isEqualTo(4);
  }

  @Test
  void rejectsDroppingIndexedColumnPrimaryKeyColumnOrAllColumns() {
    TableSchema indexed = SchemaStep.addIndex(BEFORE, "by_mail", false, List.of("mail"));
    assertThatThrownBy(() -> SchemaStep.requireDroppable(indexed, List.of("mail")))
        .isInstanceOf(SchemaException.class)
        .hasMessageContaining("by_mail");
    assertThatThrownBy(() -> SchemaStep.requireDroppable(indexed, List.of("id")))
        .isInstanceOf(SchemaException.class)
        .hasMessageContaining("primary key");
    SchemaStep.requireDroppable(indexed, List.of("age"));
    TableSchema keyless =
        TableSchema.builder(4, TableName.parse("shop.notes"))
            .column("a", DataType.STRING)
            .column("b", DataType.STRING)
            .build();
    assertThatThrownBy(() -> SchemaStep.requireDroppable(keyless, List.of("a", "b")))
        .hasMessageContaining("must keep at least one column");
  }

  private static TableSchema edited(SchemaEdit... edits) {
    return SchemaStep.edited(BEFORE, List.of(edits));
  }

  @Test
  void appliesSeveralEditsInOneVersion() {
    TableSchema after =
        edited(
            new SchemaEdit.RenameColumn("mail", "address"),
            new SchemaEdit.CommentColumn("ADDRESS", Optional.of("where to write")),
            new SchemaEdit.DefaultValue("address", DataType.STRING, Optional.of("none")),
            new SchemaEdit.MoveColumn("address", Optional.of("age")),
            new SchemaEdit.MoveColumn("age", Optional.empty()),
            new SchemaEdit.Property("team", Optional.of("sales")));
    assertThat(after.schemaVersion()).isEqualTo(2);
    assertThat(after.columns()).extracting(Column::name).containsExactly("age", "id", "address");
    Column address = after.column("address").orElseThrow();
    assertThat(address.id()).isEqualTo(2);
    assertThat(address.defaultValue()).contains("none");
    assertThat(address.originDefault()).as("default for rows that predate the column").isEmpty();
    assertThat(after.properties()).containsEntry("team", "sales");
    assertThat(TableSchemaCodec.decode(TableSchemaCodec.encode(after))).isEqualTo(after);
    assertThatThrownBy(() -> edited(new SchemaEdit.RenameColumn("mail", "Age")))
        .isInstanceOf(SchemaException.class);
  }

  @Test
  void writersUseWidenedTypeOnlyAfterWideningCompletes() {
    TableSchema first =
        edited(
            new SchemaEdit.WidenColumn("age", DataType.BIGINT), new SchemaEdit.DropNotNull("age"));
    Column age = first.column("age").orElseThrow();
    assertThat(age.declared()).isEqualTo(DataType.BIGINT);
    assertThat(age.nullable()).isTrue();
    assertThat(first.columnForWrites(age).declared()).isEqualTo(DataType.INTEGER);
    assertThat(first.columnForWrites(age).nullable()).isFalse();
    assertThat(TableSchemaCodec.decode(TableSchemaCodec.encode(first))).isEqualTo(first);
    TableSchema last = SchemaStep.widened(first);
    assertThat(last.columnForWrites(age)).isEqualTo(age);
  }

  @Test
  void rejectsIncompatibleTypeChangeAndNullableKey() {
    assertThatThrownBy(() -> edited(new SchemaEdit.WidenColumn("age", DataType.STRING)))
        .isInstanceOf(SchemaException.class)
        .hasMessageContaining("INTEGER and cannot be changed to STRING in place. Add a column");
    assertThatThrownBy(() -> edited(new SchemaEdit.WidenColumn("age", DataType.SMALLINT)))
        .isInstanceOf(SchemaException.class);
    assertThatThrownBy(() -> edited(new SchemaEdit.DropNotNull("id")))
        .hasMessageContaining("part of the primary key");
  }

  @Test
  void rejectsWideningIndexedDecimal() {
    TableSchema priced =
        TableSchema.builder(4, TableName.parse("shop.goods"))
            .column("price", DataType.decimal(7, 2))
            .build();
    List<SchemaEdit> wider = List.of(new SchemaEdit.WidenColumn("price", DataType.decimal(25, 5)));
    TableSchema indexed = SchemaStep.addIndex(priced, "by_price", false, List.of("price"));

    assertThat(SchemaStep.edited(priced, wider).columns().get(0).declared())
        .isEqualTo(DataType.decimal(25, 5));
    assertThatThrownBy(() -> SchemaStep.edited(indexed, wider))
        .hasMessageContaining("index by_price. Drop the index");
  }

  @Test
  void readsSchemaFormatVersionOne() {
    // shop.t (id BIGINT NOT NULL PRIMARY KEY), table 1, version 1, public.
    byte[] stored =
        HexFormat.of()
            .parseHex(
                "01"
                    + "0000000000000001"
                    + "000473686f70"
                    + "000174"
                    + "0000000000000001"
                    + "04"
                    + "00000001"
                    + "0000000000000001"
                    + "00026964"
                    + "0006424947494e54"
                    + "00"
                    + "00"
                    + "01"
                    + "0000000000000001"
                    + "00000000");
    assertThat(TableSchemaCodec.decode(stored))
        .isEqualTo(
            TableSchema.builder(1, TableName.parse("shop.t"))
                .required("id", DataType.BIGINT)
                .primaryKey("id")
                .build());
  }

  @Test
  void autoRandomIdsArePositiveAndPreserveCounterBits() {
    AutoId.Random random = new AutoId.Random(5);
    for (long startTs = 1; startTs < 100; startTs++) {
      long id = random.idOf(17, startTs << 18);
      assertThat(id).isPositive();
      assertThat(id & (1L << random.counterBits()) - 1).isEqualTo(17);
    }
    assertThatThrownBy(() -> random.idOf(1L << 58, 1)).isInstanceOf(ValueException.class);
  }
}
