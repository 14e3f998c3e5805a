package io.arrowraft.backup.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.table.DataType;
import java.math.BigDecimal;
import org.apache.parquet.example.data.Group;
import org.apache.parquet.example.data.simple.SimpleGroup;
import org.apache.parquet.io.api.Binary;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.MessageTypeParser;
import org.apache.parquet.schema.Type;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ParquetColumnTest {
  @ParameterizedTest
  @ValueSource(ints = {9, 10, 18, 19, 38})
  void preservesTheSmallestDecimalOfEachPrecision(int precision) {
    ParquetColumn column = new ParquetColumn("d", DataType.decimal(precision, 2), 0);
    BigDecimal smallest = new BigDecimal("-" + "9".repeat(precision)).movePointLeft(2);
    Group row =
        new SimpleGroup(new MessageType("row", column.parquetType(Type.Repetition.OPTIONAL)));

    column.write(row, smallest);

    assertThat(column.read(row)).isEqualTo(smallest);
  }

  @Test
  void readsSmallDecimalsThatOlderBackupsStoreAsBinary() {
    Group row =
        new SimpleGroup(
            MessageTypeParser.parseMessageType(
                "message row { optional binary d (DECIMAL(9,2)); }"));
    row.add(0, Binary.fromConstantByteArray(new byte[] {-5}));

    assertThat(new ParquetColumn("d", DataType.decimal(9, 2), 0).read(row))
        .isEqualTo(new BigDecimal("-0.05"));
  }
}
