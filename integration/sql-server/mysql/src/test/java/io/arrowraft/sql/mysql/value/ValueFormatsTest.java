package io.arrowraft.sql.mysql.value;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.encoding.ClientCharset;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.mysql.wire.Payload;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ValueFormatsTest {
  @ParameterizedTest
  @CsvSource({
    "1, 1",
    "-0.5, -0.5",
    "1e7, 10000000",
    "1.5e-7, 0.00000015",
    "1e15, 1e15",
    "2e23, 2e23",
    "-2.5e-20, -2.5e-20"
  })
  void formatsDoublesAsMySqlDoes(double value, String expected) {
    assertThat(TextFormats.floatingPoint(value)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          0001 | ff                           | int -1
          8001 | ff                           | int 255
          000d | e807                         | int 2024
          0009 | feffffff                     | int -2
          8003 | ffffffff                     | bigint 4294967295
          8008 | ffffffffffffffff             | decimal(20,0) 18446744073709551615
          00f6 | 04302e3035                   | decimal(2,2) 0.05
          00f6 | 03314533                     | decimal(4,0) 1000
          00f6 | 0b3145393939393939393939     | OUT_OF_RANGE
          000a | 04b2070102                   | date 1
          000a | 00                           | date -719528
          000a | 04b2070001                   | INVALID_VALUE
          000c | 04b2070102                   | timestamp_ntz 86400000000
          0007 | 0db2070101010000050000003c00 | timestamp 5
          000b | 0c010100000002030405000000   | string -26:03:04.000005
          000b | 00                           | string 00:00:00
          00fd | 02c3a9                       | string é
          00fd | feffffffffffffff7f           | MALFORMED_PACKET
          00ff | 00                           | INVALID_ARGUMENT
          """)
  void decodesArguments(String type, String bytes, String expected) {
    byte[] packet = HexFormat.of().parseHex(bytes);
    String actual;
    try {
      SqlValue value =
          ArgumentDecoder.read(
              HexFormat.fromHexDigits(type),
              new Payload(packet, packet.length),
              ClientCharset.UTF8);
      actual = value.type().simpleString() + " " + value.value();
    } catch (SqlException rejected) {
      actual = rejected.error().name();
    }
    assertThat(actual).isEqualTo(expected);
  }
}
