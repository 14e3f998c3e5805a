package io.arrowraft.sql.mysql;

import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.encoding.ClientCharset;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.mysql.value.ArgumentDecoder;
import io.arrowraft.sql.mysql.wire.ConnectionMemory;
import io.arrowraft.sql.mysql.wire.Payload;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The arguments of one prepared statement. Their types persist between executions, and long values
 * arrive in pieces before the execution.
 */
final class StatementArguments {
  private static final int PIECE_OVERHEAD_BYTES = 96;

  private final int count;
  private final ConnectionMemory memory;
  private final long longDataBytesMax;
  private final Map<Integer, List<byte[]>> longData = new HashMap<>();
  private long longDataBytes;
  private long reserved;

  /** Null until the client has sent them. */
  private int[] types;

  /** Long data has no response, so its error is reported by the next execution. */
  private SqlException longDataFailure;

  StatementArguments(int count, ConnectionMemory memory, long longDataBytesMax) {
    this.count = count;
    this.memory = memory;
    this.longDataBytesMax = longDataBytesMax;
  }

  /** Decodes a {@code COM_STMT_SEND_LONG_DATA} after its statement id. */
  void appendLongData(Payload in) {
    if (longDataFailure != null) {
      return;
    }
    try {
      int position = in.int2();
      if (position >= count) {
        throw Payload.malformed("long data for placeholder " + (position + 1) + " of " + count);
      }
      if (longDataBytes + in.remaining() > longDataBytesMax) {
        throw SqlError.VALUE_TOO_LONG.exception(
            "The arguments are longer than 'max_allowed_packet' bytes (%d). Send less data at a"
                + " time, or raise the setting %s.",
            longDataBytesMax, SqlSettings.MAX_ALLOWED_PACKET);
      }
      long charge = in.remaining() + (long) PIECE_OVERHEAD_BYTES;
      memory.reserve(charge);
      reserved += charge;
      longDataBytes += in.remaining();
      longData.computeIfAbsent(position, any -> new ArrayList<>()).add(in.rest());
    } catch (SqlException failure) {
      clearLongData();
      longDataFailure = failure;
    }
  }

  /** Decodes the arguments of a {@code COM_STMT_EXECUTE}. */
  List<SqlValue> read(Payload in, ClientCharset charset) {
    if (longDataFailure != null) {
      throw longDataFailure;
    }
    if (count == 0) {
      return List.of();
    }
    byte[] nulls = in.bytes((count + 7) / 8);
    if (in.int1() != 0) {
      int[] sent = new int[count];
      Arrays.setAll(sent, i -> in.int2());
      types = sent;
    } else if (types == null) {
      throw Payload.malformed("the first execution of a statement has no argument types");
    }
    List<SqlValue> values = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      List<byte[]> pieces = longData.isEmpty() ? null : longData.get(i);
      if (pieces != null) {
        values.add(ArgumentDecoder.ofBytes(types[i], join(pieces), charset));
      } else if ((nulls[i / 8] & 1 << (i % 8)) != 0) {
        values.add(SqlValue.NULL);
      } else {
        values.add(ArgumentDecoder.read(types[i], in, charset));
      }
    }
    return values;
  }

  private static byte[] join(List<byte[]> pieces) {
    ByteBuffer joined = ByteBuffer.allocate(pieces.stream().mapToInt(piece -> piece.length).sum());
    pieces.forEach(joined::put);
    return joined.array();
  }

  void clearLongData() {
    if (reserved > 0) {
      longData.clear();
      memory.release(reserved);
    }
    reserved = 0;
    longDataBytes = 0;
    longDataFailure = null;
  }
}
