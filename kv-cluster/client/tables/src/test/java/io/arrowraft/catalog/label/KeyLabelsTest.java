package io.arrowraft.catalog.label;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.table.DataType;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeys;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeyLabelsTest {
  private static final TableSchema USERS = table("shop.users", 5);
  private static final IndexSchema BY_NAME = USERS.indexes().get(0);
  private static final byte[] ROW = TableKeys.rowKey(5, 42);
  private static final byte[] ENTRY =
      TableKeys.indexKey(USERS, BY_NAME, new Object[] {"a\u001bda"}, ROW);

  private final KeyLabels labels = new KeyLabels(List.of(USERS, table("shop.orders", 8)));

  private static TableSchema table(String name, long id) {
    return TableDefinition.named(name)
        .required("id", DataType.BIGINT)
        .column("name", DataType.STRING)
        .primaryKey("id")
        .index("by_name", "name")
        .build()
        .toSchema(id);
  }

  private String label(byte[] start, byte[] end, boolean showKeys) {
    return labels.ofRegion(bound(start), bound(end), showKeys).toString();
  }

  private static ByteString bound(byte[] key) {
    return ByteString.copyFrom(Memcomparable.encodeBound(Bytes.wrap(key)));
  }

  @Test
  void namesTheTableTheIndexAndTheFirstKey() {
    assertThat(label(ROW, TableKeys.tablePrefix(8), true)).isEqualTo("shop.users from (42)");
    assertThat(label(ENTRY, TableKeys.rowPrefix(5), true))
        .isEqualTo("shop.users, index by_name from (a?da)");
    assertThat(label(ENTRY, ROW, true)).isEqualTo("shop.users from by_name (a?da)");
    assertThat(label(new byte[0], new byte[0], true)).isEqualTo("shop.users and 1 more table");
  }

  @Test
  void rangeFromTheStartOfATableToItsRowsIsItsIndex() {
    assertThat(label(TableKeys.tablePrefix(5), TableKeys.rowPrefix(5), true))
        .isEqualTo("shop.users, index by_name");
    assertThat(label(TableKeys.tablePrefix(5), ROW, true)).isEqualTo("shop.users");
  }

  @Test
  void containsNoUserDataIfKeysAreHidden() {
    assertThat(label(ROW, TableKeys.tablePrefix(8), false)).isEqualTo("shop.users");
    assertThat(label(ENTRY, TableKeys.rowPrefix(5), false)).isEqualTo("shop.users, index by_name");
    assertThat(
            label("token-secret".getBytes(StandardCharsets.UTF_8), TableKeys.tablePrefix(5), false))
        .isEqualTo("other keys");
  }

  @Test
  void describesRangesOutsideKnownTablesAndTruncatedKeys() {
    assertThat(label(new byte[0], TableKeys.tablePrefix(5), true)).isEqualTo("catalog");
    assertThat(label(TableKeys.tablePrefix(6), TableKeys.tablePrefix(7), false))
        .isEqualTo("table 6");
    assertThat(label(Arrays.copyOf(ROW, ROW.length - 3), ROW, true)).startsWith("shop.users from ");
  }
}
