package io.arrowraft.sql.mysql;

import io.arrowraft.function.encoding.GtidSet;
import io.arrowraft.sql.binlog.dump.DumpRequest;
import io.arrowraft.sql.binlog.dump.EventSink;
import io.arrowraft.sql.mysql.wire.PacketWriter;
import io.arrowraft.sql.mysql.wire.Payload;
import io.arrowraft.sql.session.binlog.BinlogPosition;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;

/** The packets of a binlog dump: decodes its request, and sends each event as one packet. */
final class BinlogPackets implements EventSink {
  private static final int NON_BLOCKING = 1;
  private static final int TAGGED_FORMAT = 1;
  private static final int OK_HEADER = 0;

  private final PacketWriter out;

  BinlogPackets(PacketWriter out) {
    this.out = out;
  }

  @Override
  public void send(byte[] event) throws IOException {
    out.begin().int1(OK_HEADER).bytes(event).end();
  }

  @Override
  public void flush() throws IOException {
    out.flush();
  }

  /** Decodes {@code COM_BINLOG_DUMP}. */
  static DumpRequest decodeDump(Payload in) {
    long offset = in.integer(4);
    boolean follows = follows(in);
    return new DumpRequest(
        new String(in.terminated(), StandardCharsets.UTF_8), offset, Optional.empty(), follows);
  }

  /** Decodes {@code COM_BINLOG_DUMP_GTID}, whose file and offset are ignored. */
  static DumpRequest decodeGtidDump(Payload in) {
    boolean follows = follows(in);
    in.skip(in.integer(4) + Long.BYTES);
    GtidSet executed = new GtidSet();
    long header = in.remaining() > 0 && in.integer(4) > 0 ? in.integer(8) : 0;
    boolean tagged = header >>> 56 == TAGGED_FORMAT;
    for (long sources = tagged ? header << 8 >>> 16 : header; sources > 0; sources--) {
      String source =
          new UUID(Long.reverseBytes(in.integer(8)), Long.reverseBytes(in.integer(8))).toString();
      // The length of a tag is shifted by one bit.
      String tag = tagged ? new String(in.bytes(in.int1() >> 1), StandardCharsets.US_ASCII) : "";
      for (long intervals = in.integer(8); intervals > 0; intervals--) {
        executed.add(tag.isEmpty() ? source : source + ":" + tag, in.integer(8), in.integer(8) - 1);
      }
    }
    return new DumpRequest("", BinlogPosition.FIRST_OFFSET, Optional.of(executed), follows);
  }

  /** As in MySQL, a consumer with the server id 0 does not wait either. */
  private static boolean follows(Payload in) {
    int flags = in.int2();
    return in.int4() != 0 && (flags & NON_BLOCKING) == 0;
  }
}
