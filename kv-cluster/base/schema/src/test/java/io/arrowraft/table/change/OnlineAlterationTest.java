package io.arrowraft.table.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.SchemaState;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.codec.TableSchemaCodec;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class OnlineAlterationTest {
  private static final TableSchema BEFORE =
      TableSchema.builder(3, TableName.parse("shop.people"))
          .required("id", DataType.BIGINT)
          .required("age", DataType.INTEGER)
          .primaryKey("id")
          .index("by_age", false, "age")
          .build();

  private static OnlineAlteration of(TableSchema current, UnaryOperator<TableSchema> change) {
    return OnlineAlteration.of(current, 2, 1, change);
  }

  /** Replaces the column and its index by new ones with the same names. */
  private static TableSchema replaceAge(TableSchema table) {
    TableSchema without =
        SchemaStep.dropColumns(SchemaStep.dropIndex(table, "by_age"), List.of("age"));
    TableSchema added =
        SchemaStep.addColumns(
            without, List.of(new Column(1, "age", DataType.STRING, false, Optional.of("old"))));
    return SchemaStep.addIndex(added, "by_age", false, List.of("age"));
  }

  @Test
  void readersSeeNothingOfChangeUntilItIsPublished() {
    TableSchema current = BEFORE;
    for (SchemaState state :
        List.of(SchemaState.DELETE_ONLY, SchemaState.WRITE_ONLY, SchemaState.BACKFILL)) {
      current = of(current, OnlineAlterationTest::replaceAge).prepared(state);

      assertThat(current.columns()).isEqualTo(BEFORE.columns());
      assertThat(current.index("by_age")).isEqualTo(BEFORE.index("by_age"));
      assertThat(current.indexById(2)).map(IndexSchema::state).contains(state);
      assertThat(current.asWritten().columnById(3).flatMap(Column::defaultValue)).contains("old");
      assertThat(TableSchemaCodec.decode(TableSchemaCodec.encode(current))).isEqualTo(current);
    }
    TableSchema published = of(current, OnlineAlterationTest::replaceAge).published();

    assertThat(published.column("age")).map(Column::id).contains(3L);
    assertThat(published.index("by_age")).map(IndexSchema::id).contains(2L);
    assertThat(published.schemaVersion()).isEqualTo(BEFORE.schemaVersion() + 4);
  }

  @Test
  void droppedColumnIsWrittenUntilItsIndexIsGone() {
    TableSchema published = of(BEFORE, OnlineAlterationTest::replaceAge).published();
    TableSchema second = OnlineAlteration.retired(published);
    TableSchema third = OnlineAlteration.retired(second);

    assertThat(published.asWritten().columnById(2).flatMap(Column::defaultValue)).contains(0);
    assertThat(second.indexById(1)).map(IndexSchema::state).contains(SchemaState.DELETE_ONLY);
    assertThat(second.asWritten().columnById(2)).isPresent();
    assertThat(third.indexById(1)).isEmpty();
    assertThat(OnlineAlteration.isSettled(third)).isFalse();
    assertThat(OnlineAlteration.isSettled(OnlineAlteration.retired(third))).isTrue();
  }

  @Test
  void rollbackRestoresTheSchemaButDoesNotReuseIds() {
    TableSchema current =
        of(BEFORE, OnlineAlterationTest::replaceAge).prepared(SchemaState.BACKFILL);
    while (!OnlineAlteration.isSettled(current)) {
      current = OnlineAlteration.retired(current);
    }

    assertThat(current.columns()).isEqualTo(BEFORE.columns());
    assertThat(current.indexes()).isEqualTo(BEFORE.indexes());
    assertThat(replaceAge(current).column("age")).map(Column::id).contains(4L);
  }
}
