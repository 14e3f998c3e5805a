package io.arrowraft.table.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.UnknownFieldSet;
import io.arrowraft.table.AutoId;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.MySqlType;
import io.arrowraft.table.OnUpdate;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.SchemaEdit;
import io.arrowraft.table.SchemaState;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.codec.SchemaEditCodec;
import io.arrowraft.table.codec.TableSchemaCodec;
import io.arrowraft.table.error.SchemaException;
import io.arrowraft.table.error.ValueException;
import io.arrowraft.table.proto.SchemaProtos;
import java.time.ZoneOffset;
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
        .isEqualTo(new IndexSchema(1, "by_mail", List.of(2L), true, SchemaState.PUBLIC));
    assertThat(added.schemaVersion()).isEqualTo(2);
    TableSchema gone = SchemaStep.dropIndex(added, "BY_MAIL");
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
  void rejectsDroppingIndexedColumnPrimaryKeyColumnOrAllColumns() {
    TableSchema indexed = SchemaStep.addIndex(BEFORE, "by_mail", false, List.of("mail"));
    assertThatThrownBy(() -> SchemaStep.dropColumns(indexed, List.of("mail")))
        .isInstanceOf(SchemaException.class)
        .hasMessageContaining("by_mail");
    assertThatThrownBy(() -> SchemaStep.dropColumns(indexed, List.of("id")))
        .isInstanceOf(SchemaException.class)
        .hasMessageContaining("primary key");
    SchemaStep.dropColumns(indexed, List.of("age"));
    TableSchema keyless =
        TableSchema.builder(4, TableName.parse("shop.notes"))
            .column("a", DataType.STRING)
            .column("b", DataType.STRING)
            .build();
    assertThatThrownBy(() -> SchemaStep.dropColumns(keyless, List.of("a", "b")))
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
    TableSchema last = OnlineAlteration.retired(first);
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
  void rejectsSchemaWithFieldThatThisReleaseDoesNotKnow() {
    UnknownFieldSet rule =
        UnknownFieldSet.newBuilder()
            .addField(99, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
            .build();
    SchemaProtos.Table.Builder newer = TableSchemaCodec.toProto(BEFORE).toBuilder();
    newer.getColumnsBuilder(1).setUnknownFields(rule);

    assertThatThrownBy(() -> TableSchemaCodec.decode(newer.build().toByteArray()))
        .isInstanceOf(SchemaException.class)
        .hasMessageContaining("upgrade this client");
  }

  @Test
  void storesEveryKindOfEdit() {
    Optional<String> text = Optional.of("");
    List<SchemaEdit> edits =
        List.of(
            new SchemaEdit.RenameColumn("a", "b"),
            new SchemaEdit.MoveColumn("a", Optional.empty()),
            new SchemaEdit.CommentColumn("a", text),
            new SchemaEdit.DefaultValue("a", DataType.STRING, Optional.of("")),
            new SchemaEdit.DefaultExpression("a", RowExpression.uuid()),
            new SchemaEdit.SetOnUpdate("a", Optional.of(new OnUpdate(0, ZoneOffset.UTC))),
            new SchemaEdit.SetOnUpdate("a", Optional.empty()),
            new SchemaEdit.SetMySqlType(
                "a", Optional.of(new MySqlType("enum", List.of("'x'"), false))),
            new SchemaEdit.DropConstraint("c"),
            new SchemaEdit.WidenColumn("a", DataType.BIGINT),
            new SchemaEdit.DropNotNull("a"),
            new SchemaEdit.AddField(List.of("a"), "f", DataType.DATE, text),
            new SchemaEdit.DropField(List.of("a"), "f"),
            new SchemaEdit.EditField(List.of("a"), new SchemaEdit.DropNotNull("f")),
            new SchemaEdit.Property("p", text));

    assertThat(edits.stream().map(SchemaEditCodec::toProto).map(SchemaEditCodec::fromProto))
        .containsExactlyElementsOf(edits);
    assertThat(edits.stream().map(edit -> SchemaEditCodec.toProto(edit).getKindCase()).distinct())
        .hasSize(SchemaProtos.Edit.KindCase.values().length - 1);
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
