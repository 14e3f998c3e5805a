package io.arrowraft.sql.replicate.binlog;

import com.github.luben.zstd.ZstdInputStream;
import com.github.shyiko.mysql.binlog.event.MySqlGtid;
import com.github.shyiko.mysql.binlog.event.deserialization.GtidEventDataDeserializer;
import com.github.shyiko.mysql.binlog.event.deserialization.GtidTaggedEventDataDeserializer;
import com.github.shyiko.mysql.binlog.io.ByteArrayInputStream;
import io.arrowraft.function.encoding.GtidSet;
import io.arrowraft.sql.binlog.event.EventType;
import io.arrowraft.sql.replicate.source.ReplicationException;
import io.arrowraft.sql.replicate.source.SourceAddress;
import io.arrowraft.sql.replicate.source.SourceException;
import io.arrowraft.sql.replicate.source.SourcePosition;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;

/** The transactions of the source after a position. */
public final class SourceLog implements AutoCloseable {
  private static final Duration REPLAY_SILENCE_MAX = Duration.ofMinutes(1);
  private static final int MARIADB_STANDALONE_FLAG = 1;
  private static final int MARIADB_COMMIT_ID_FLAG = 2;
  private static final int MARIADB_XA_FLAGS = 0xC0;
  private static final int MARIADB_START_OR_ROLLBACK_ALTER = 2 | 8;
  private static final int PAYLOAD_COMPRESSION_FIELD = 2;
  private static final long TABLE_ID_MASK = (1L << 48) - 1;

  private record MappedTable(String database, String name, byte[] body) {}

  private final EventConnection connection;
  private final Queue<SourceEvent> ready = new ArrayDeque<>();
  private final Map<Long, MappedTable> tables = new HashMap<>();

  /** The position after the last complete transaction. */
  private SourcePosition position;

  /** The end of the last event; null if positions are GTIDs. */
  private SourcePosition.FileOffset offset;

  /** The id of the current transaction; null between transactions. */
  private SourcePosition id;

  /** Whether the current transaction ends after its first statement. */
  private boolean standalone;

  /** Whether the current statement is a phase of MariaDB's {@code ALTER} other than its commit. */
  private boolean uncommitted;

  /** The rest of a compressed transaction; null if there is none. */
  private InputStream payload;

  private String file = "";
  private String lastXid = "";
  private boolean mariaDb;

  public SourceLog(SourceAddress address, SourcePosition after) {
    this.connection = new EventConnection(address, after);
    this.position = after;
    this.offset = after instanceof SourcePosition.FileOffset at ? at : null;
  }

  /** Returns the next event, or null if none arrives in time. */
  public SourceEvent next(Duration timeout) throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    try {
      while (ready.isEmpty()) {
        RawEvent event =
            payload == null
                ? connection.poll(deadline - System.nanoTime())
                : RawEvent.read(payload, false);
        if (event != null) {
          accept(event);
        } else if (payload == null) {
          return null;
        } else {
          payload.close();
          payload = null;
        }
      }
      return ready.remove();
    } catch (IOException corrupt) {
      throw new SourceException(
          "Cannot parse the binlog after " + position.describe() + ": " + corrupt.getMessage(),
          corrupt);
    }
  }

  /**
   * Passes all events between two positions, which the source has already written, to an action.
   */
  public static void replay(
      SourceAddress address, SourcePosition from, SourcePosition to, Consumer<SourceEvent> action)
      throws InterruptedException {
    if (from.contains(to)) {
      return;
    }
    try (SourceLog log = new SourceLog(address, from)) {
      SourceEvent event;
      do {
        // A broken connection is noticed only between two waits.
        event = null;
        for (int waits = 0; event == null && waits < REPLAY_SILENCE_MAX.toSeconds(); waits++) {
          event = log.next(Duration.ofSeconds(1));
        }
        if (event == null) {
          throw new SourceException(
              "Timed out waiting for the binlog to reach " + to.describe(), null);
        } else if (event instanceof SourceEvent.Begin begin && !to.contains(begin.id())) {
          throw new ReplicationException(
              "The source has ordered its transactions differently since a failover. Retry the command.");
        }
        action.accept(event);
      } while (!(event instanceof SourceEvent.End end && end.position().contains(to)));
    }
  }

  private void accept(RawEvent event) throws IOException {
    if (event.type() == EventType.HEARTBEAT) {
      return;
    } else if (event.type() == EventType.FORMAT_DESCRIPTION) {
      ready.add(new SourceEvent.File(file, event.seconds()));
      return;
    } else if (offset != null && payload == null && event.end() != 0) {
      long length = (event.end() - offset.offset()) & 0xFFFF_FFFFL;
      offset = new SourcePosition.FileOffset(offset.file(), offset.offset() + length);
    }
    ByteBuffer body = event.buffer();
    switch (event.type()) {
      case EventType.GTID,
          EventType.ANONYMOUS_GTID,
          EventType.TAGGED_GTID,
          EventType.MARIADB_GTID ->
          begin(event);
      case EventType.QUERY, EventType.EXECUTE_LOAD_QUERY -> query(new QueryEvent(event, mariaDb));
      case EventType.TABLE_MAP -> {
        long tableId = body.getLong() & TABLE_ID_MASK;
        tables.put(tableId, new MappedTable(name(body), name(body), event.body()));
      }
      case EventType.WRITE_ROWS_V1,
          EventType.UPDATE_ROWS_V1,
          EventType.DELETE_ROWS_V1,
          EventType.WRITE_ROWS,
          EventType.UPDATE_ROWS,
          EventType.DELETE_ROWS,
          EventType.PARTIAL_UPDATE_ROWS ->
          rows(event);
      case EventType.TRANSACTION_PAYLOAD -> payload = decompress(event);
      case EventType.XID -> end();
      case EventType.XA_PREPARE -> {
        boolean onePhase = body.get() != 0;
        if (onePhase) {
          ready.add(
              new SourceEvent.Query(
                  "", "XA COMMIT " + lastXid, 0, true, Set.of(), Optional.empty()));
        }
        end();
      }
      default -> other(event);
    }
  }

  private void other(RawEvent event) {
    if (event.type() == EventType.ROTATE) {
      file =
          new String(
              event.body(), Long.BYTES, event.body().length - Long.BYTES, StandardCharsets.UTF_8);
      offset =
          offset == null ? null : new SourcePosition.FileOffset(file, event.buffer().getLong());
    } else if (!event.isIgnorable()) {
      throw new ReplicationException(
          "The binlog has an event of type %d after %s, which reports lost changes or is not supported. Run the command with --copy-again.",
          event.type(), position.describe());
    }
    if (id == null && offset != null) {
      end();
    }
  }

  private void begin(RawEvent event) throws IOException {
    if (id != null) {
      throw new IOException("a transaction has no end");
    }
    ByteArrayInputStream in = RawEvent.input(event.body());
    standalone = true;
    mariaDb = event.type() == EventType.MARIADB_GTID;
    if (offset != null) {
      id = offset;
    } else if (event.type() == EventType.MARIADB_GTID) {
      long sequence = in.readLong(8);
      id = SourcePosition.Domains.of(in.readLong(4) + "-" + event.serverId() + "-" + sequence);
      int flags = in.read();
      standalone = (flags & MARIADB_STANDALONE_FLAG) != 0;
      in.readLong((flags & MARIADB_COMMIT_ID_FLAG) != 0 ? Long.BYTES : 0);
      uncommitted =
          (flags & MARIADB_XA_FLAGS) == 0
              && in.available() > 0
              && (in.read() & MARIADB_START_OR_ROLLBACK_ALTER) != 0;
      if (position.contains(id)) {
        throw new ReplicationException(
            "The source has logged %s after %s, which is out of order. Set gtid_strict_mode, give each writable server its own gtid_domain_id, and run the command with --copy-again.",
            id.describe(), position.describe());
      }
    } else if (event.type() == EventType.GTID) {
      MySqlGtid gtid = new GtidEventDataDeserializer().deserialize(in).getMySqlGtid();
      long number = gtid.getTransactionId();
      id =
          new SourcePosition.Gtids(
              new GtidSet().add(gtid.getServerId().toString(), number, number));
    } else if (event.type() == EventType.TAGGED_GTID) {
      id =
          SourcePosition.Gtids.of(
              new GtidTaggedEventDataDeserializer().deserialize(in).getMySqlGtid().toString());
    } else {
      throw new ReplicationException(
          "The source no longer assigns GTIDs. Run the command with --copy-again.");
    }
    ready.add(new SourceEvent.Begin(id, event.seconds() * 1000));
  }

  private void query(QueryEvent query) {
    String sql = query.sql();
    if (sql.equals("BEGIN") || sql.startsWith("XA START")) {
      standalone = false;
      return;
    } else if (sql.startsWith("XA END ")) {
      lastXid = sql.substring("XA END ".length());
    }
    if (!sql.equals("COMMIT") && !uncommitted) {
      ready.add(query.toEvent(standalone ? Optional.of(after()) : Optional.empty()));
    }
    if (standalone || sql.equals("COMMIT") || sql.equals("ROLLBACK")) {
      end();
    }
  }

  private SourcePosition after() {
    return offset != null
        ? position.plus(offset)
        : position.plus(Objects.requireNonNull(id, "a transaction has no GTID"));
  }

  private void end() {
    position = after();
    id = null;
    tables.clear();
    ready.add(new SourceEvent.End(position));
  }

  private void rows(RawEvent event) throws IOException {
    long tableId = event.buffer().getLong() & TABLE_ID_MASK;
    MappedTable table = tables.get(tableId);
    if (table == null) {
      throw new IOException("rows refer to the unknown table " + tableId);
    }
    ready.add(
        new SourceEvent.Rows(
            table.database(), table.name(), event.type(), table.body(), event.body()));
  }

  /** Reads a name that has a length and a terminator. */
  private static String name(ByteBuffer body) {
    byte[] name = new byte[body.get() & 0xFF];
    body.get(name).get();
    return new String(name, StandardCharsets.UTF_8);
  }

  /** The library would hold all events of the transaction in memory. */
  private static InputStream decompress(RawEvent event) throws IOException {
    ByteArrayInputStream in = new ByteArrayInputStream(event.body());
    boolean zstd = true;
    for (int field; (field = in.readPackedInteger()) != 0; ) {
      byte[] value = in.read(in.readPackedInteger());
      zstd &= field != PAYLOAD_COMPRESSION_FIELD || value[0] == 0;
    }
    return zstd ? new BufferedInputStream(new ZstdInputStream(in)) : in;
  }

  @Override
  public void close() {
    try (EventConnection closed = connection;
        InputStream rest = payload) {
      payload = null;
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
