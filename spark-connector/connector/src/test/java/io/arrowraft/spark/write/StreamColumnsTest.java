package io.arrowraft.spark.write;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.spark.planner.types.TableMapping;
import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnGenerator;
import io.arrowraft.table.DataType;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.types.StructType;
import org.junit.jupiter.api.Test;

class StreamColumnsTest {
  @Test
  void rejectsAnOmittedColumnWhoseDefaultHasNoPlaceholder() {
    RowExpression one =
        new RowExpression.Declared(
            RowExpression.value(1),
            RowExpression.Declared.Dialect.MYSQL,
            List.of(RowExpression.value("1")),
            /* needsTimeZone= */ false);
    Column small =
        Column.of(1, "small", DataType.SMALLINT, true)
            .withGenerator(Optional.of(new ColumnGenerator.Default(one)));
    TableSchema table = TableSchema.builder(1, TableName.parse("shop.t")).column(small).build();
    TableMapping mapping = TableMapping.stored(table);

    assertThatThrownBy(() -> StreamColumns.of(mapping, new StructType(), Optional.empty(), null))
        .hasMessageContaining("default expression of column small");
  }
}
