package io.arrowraft.sql.binlog.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.table.Variant;
import io.arrowraft.table.error.ValueException;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BinaryJsonTest {
  private final BinaryJsonEncoder encoder = new BinaryJsonEncoder();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "null",
        "[true, -1, 70000, 5000000000, 1.5]",
        "{\"a\": {\"b\": []}, \"c\": \"é\"}"
      })
  void decodesWhatItHasEncoded(String json) throws IOException {
    Variant document = Variant.parseJson(json);

    assertThat(BinaryJsonDecoder.decode(encoder.encode(document))).isEqualTo(document);
  }

  @Test
  void rejectsADocumentThatIsTooDeepForMySql() {
    Variant deep = Variant.parseJson("[".repeat(101) + "]".repeat(101));

    assertThatThrownBy(() -> encoder.encode(deep)).isInstanceOf(ValueException.class);
  }
}
