package io.arrowraft.sql.session.binlog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.keys.Bytes;
import io.arrowraft.sql.session.binlog.BinlogRecords.Lease;
import io.arrowraft.sql.session.binlog.BinlogRecords.Mode;
import org.junit.jupiter.api.Test;

class BinlogCodecTest {
  @Test
  void preservesEveryFieldOfEachRecord() {
    BinlogState state = new BinlogState("uuid", true, 1L << 60, new BinlogPosition(2, 3, 4), "gap");
    BinlogFile file = new BinlogFile(1, 2, 3, 4);
    Lease lease = new Lease("holder", "server", 5, "error");

    assertThat(BinlogCodec.decodeState(BinlogCodec.encode(state))).isEqualTo(state);
    assertThat(BinlogCodec.decodeFile(BinlogCodec.encode(file))).isEqualTo(file);
    assertThat(BinlogCodec.decodeLease(BinlogCodec.encode(lease))).isEqualTo(lease);
    assertThat(BinlogCodec.decodeMode(BinlogCodec.encode(Mode.OFF))).isEqualTo(Mode.OFF);
  }

  @Test
  void rejectsAnotherFormat() {
    assertThatThrownBy(() -> BinlogCodec.decodeState(Bytes.ofUtf8("{}")))
        .hasMessageContainingAll("the binlog's state is corrupt", "unknown format");
  }

  @Test
  void rejectsUnknownFields() {
    Bytes lease = BinlogCodec.encode(new Lease("ON", "server", 5, ""));

    assertThatThrownBy(() -> BinlogCodec.decodeMode(lease)).hasMessageContaining("unknown fields");
  }
}
