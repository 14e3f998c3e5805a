package io.arrowraft.sql.replicate.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.keys.Bytes;
import io.arrowraft.sql.replicate.source.SourcePosition;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ReplicationCodecTest {
  static List<SourcePosition> positions() {
    return List.of(
        new SourcePosition.FileOffset("binlog.000007", 1L << 33),
        SourcePosition.Gtids.of("00000000-0000-0000-0000-00000000000a:1-5:tag:2"),
        SourcePosition.Gtids.of(""),
        SourcePosition.Domains.of("0-1-7,2-1-9"),
        SourcePosition.Domains.of(""));
  }

  @ParameterizedTest
  @MethodSource("positions")
  void preservesTheStateAtEachKindOfPosition(SourcePosition position) {
    ReplicationState state =
        new ReplicationState(
            "mysql://host/shop",
            "shop",
            "server",
            1,
            position,
            Map.of("server", 0L),
            "utf8mb4_bin",
            Map.of("xid", Set.of("orders", "items")),
            2,
            3);

    assertThat(ReplicationCodec.decodeState("shop", ReplicationCodec.encode(state)))
        .isEqualTo(state);
  }

  @Test
  void preservesTheAbsentPartsOfAFailedTable() {
    ReplicaTable table = ReplicaTable.failed("it has a spatial column");

    assertThat(ReplicationCodec.decodeTable("places", ReplicationCodec.encode(table)))
        .isEqualTo(table);
  }

  @Test
  void rejectsAnotherFormat() {
    assertThatThrownBy(() -> ReplicationCodec.decodeState("shop", Bytes.ofUtf8("{}")))
        .hasMessageContainingAll("the replication into shop is corrupt", "unknown format");
  }
}
