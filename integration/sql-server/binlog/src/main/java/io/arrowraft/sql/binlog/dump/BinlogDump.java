package io.arrowraft.sql.binlog.dump;

import io.arrowraft.function.encoding.GtidSet;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.KvClient;
import io.arrowraft.sql.binlog.event.BinlogEvent;
import io.arrowraft.sql.binlog.event.EventEncoder;
import io.arrowraft.sql.binlog.event.EventHeader;
import io.arrowraft.sql.binlog.event.EventType;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.sql.session.SessionState;
import io.arrowraft.sql.session.binlog.BinlogFile;
import io.arrowraft.sql.session.binlog.BinlogPosition;
import io.arrowraft.sql.session.binlog.BinlogState;
import io.arrowraft.sql.session.binlog.StoredBinlog;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Sends the binlog to one consumer. */
public final class BinlogDump {
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final SessionState session;
  private final EventReader reader;
  private final EventSink sink;
  private final BooleanSupplier aborted;
  private final EventEncoder events = new EventEncoder();
  private final long heartbeatNanos;
  private long sentNanos = System.nanoTime();

  private BinlogDump(
      SessionState session, EventReader reader, EventSink sink, BooleanSupplier aborted) {
    this.session = session;
    this.reader = reader;
    this.sink = sink;
    this.aborted = aborted;
    this.heartbeatNanos =
        option(session, "heartbeat_period")
            .filter(text -> text.matches("[0-9]{1,18}"))
            .map(Long::parseLong)
            .orElse(0L);
  }

  /**
   * Sends the requested events. Returns at the end of the log, unless the request follows it.
   *
   * @param aborted the dump fails when this becomes true
   */
  public static void run(
      KvClient client,
      SessionState session,
      DumpRequest request,
      EventSink sink,
      BooleanSupplier aborted)
      throws IOException {
    String checksum =
        option(session, "binlog_checksum")
            .orElseThrow(
                () ->
                    failure(
                        "The events have checksums. Run SET @source_binlog_checksum = @@global.binlog_checksum first."));
    StoredBinlog log = StoredBinlog.latest(client);
    BinlogState state =
        log.active()
            .orElseThrow(() -> failure("The binlog is off. Run ALTER DATABASE ... BINLOG = ON."));
    EventReader reader =
        request
            .executed()
            .map(executed -> after(executed, log, state))
            .orElseGet(() -> at(request, log, state));
    BinlogDump dump = new BinlogDump(session, reader, sink, aborted);
    dump.sendPreamble(checksum, log.reader().timestamp());
    dump.stream(state.uuid(), request.executed().orElseGet(GtidSet::new), request.follows());
  }

  /** Consumers pass their options in user variables, which have an old and a new name. */
  private static Optional<String> option(SessionState session, String name) {
    return Stream.of("@source_", "@master_")
        .map(prefix -> session.variable(prefix + name).value())
        .filter(Objects::nonNull)
        .map(Object::toString)
        .findFirst();
  }

  /** Sends the start position, and the file's format description if the dump starts after it. */
  private void sendPreamble(String checksumAlgorithm, Timestamp now) throws IOException {
    // The first event precedes the format description, so it follows the consumer's choice.
    BinlogEvent start = currentPosition();
    send(
        checksumAlgorithm.equalsIgnoreCase("NONE")
            ? start.encodeWithoutChecksum(0, 0)
            : start.encode(0, 0));
    if (reader.offset() > BinlogPosition.FIRST_OFFSET) {
      send(events.formatDescription().encode(now.physicalMillis() / 1000, 0));
    }
  }

  private static EventReader at(DumpRequest request, StoredBinlog log, BinlogState state) {
    BinlogFile file =
        log.files().stream()
            .filter(each -> request.file().isEmpty() || each.name().equals(request.file()))
            .findFirst()
            .orElseThrow(
                () ->
                    failure(
                        "The binlog has no file '%.100s'. If it was purged, take a new snapshot.",
                        request.file()));
    Optional<BinlogFile> next = log.file(file.number() + 1);
    long size = next.map(BinlogFile::previousSize).orElse(state.end().offset());
    if (request.offset() < BinlogPosition.FIRST_OFFSET || request.offset() > size) {
      throw EventReader.invalidOffset(file.number(), request.offset());
    }
    return request.offset() == size && next.isPresent()
        ? new EventReader(log, state, next.get().number(), BinlogPosition.FIRST_OFFSET)
        : new EventReader(log, state, file.number(), request.offset());
  }

  private static EventReader after(GtidSet executed, StoredBinlog log, BinlogState state) {
    if (executed.last(state.uuid()) > state.end().transactions()) {
      throw failure(
          "The consumer has GTID %s:%d, which is not in the binlog. Take a new snapshot.",
          state.uuid(), executed.last(state.uuid()));
    }
    long prefix = executed.prefix(state.uuid());
    BinlogFile file =
        log.files().stream()
            .filter(each -> each.transactionsBefore() <= prefix)
            .reduce((older, newer) -> newer)
            .orElseThrow(
                () ->
                    failure(
                        "The consumer needs GTID %s:%d, which has been purged. Take a new snapshot.",
                        state.uuid(), prefix + 1));
    return new EventReader(log, state, file.number(), BinlogPosition.FIRST_OFFSET);
  }

  private void stream(String uuid, GtidSet executed, boolean follows) throws IOException {
    boolean skipping = false;
    long reported = reader.offset();
    while (!aborted.getAsBoolean()) {
      if (!reader.hasNext()) {
        if (!follows) {
          return;
        }
        heartbeat(reader.offset(), reported != reader.offset());
        reported = reader.offset();
        sink.flush();
        LockSupport.parkNanos(POLL_NANOS);
        session.user().require(Privilege.REPLICATION_SLAVE, null, null);
        continue;
      }
      long start = reader.offset();
      StoredEvent event = reader.next();
      int type = event.type();
      if (type == EventType.GTID) {
        session.user().require(Privilege.REPLICATION_SLAVE, null, null);
        skipping = executed.contains(uuid, event.gtidNumber());
      } else if (type == EventType.ROTATE) {
        skipping = false;
      }
      if (skipping) {
        heartbeat(reader.offset(), false);
        continue;
      }
      // A replica derives its position from the lengths of the events that it receives.
      if (start != reported && type != EventType.ROTATE) {
        heartbeat(start, true);
      }
      if (type == EventType.GTID) {
        StoredEvent first = reader.next();
        requireNoGap(first, uuid + ":" + event.gtidNumber());
        send(event.bytes());
        send(first.bytes());
      } else {
        requireNoGap(event, "the requested position");
        send(event.bytes());
      }
      if (type == EventType.ROTATE) {
        send(currentPosition().encode(0, 0));
      }
      reported = reader.offset();
    }
    throw SqlError.SESSION_CLOSED.exception("The session was closed or killed. Connect again.");
  }

  private void requireNoGap(StoredEvent event, String where) {
    if (event.type() == EventType.INCIDENT) {
      throw failure(
          "The binlog has a gap at %s: %s. Take a new snapshot, or skip that GTID, which ends at %s:%d.",
          where, event.gapReason(), BinlogFile.nameOf(reader.file()), reader.offset());
    }
  }

  private BinlogEvent currentPosition() {
    return events.rotate(reader.file(), reader.offset(), EventHeader.ARTIFICIAL);
  }

  /** Reports a position if that is required, or if the consumer's period has passed in silence. */
  private void heartbeat(long offset, boolean required) throws IOException {
    if (required || (heartbeatNanos > 0 && System.nanoTime() - sentNanos >= heartbeatNanos)) {
      send(events.heartbeat(reader.file()).encode(0, offset));
      sink.flush();
    }
  }

  private void send(byte[] event) throws IOException {
    sink.send(event);
    sentNanos = System.nanoTime();
  }

  private static SqlException failure(String format, Object... arguments) {
    return SqlError.CANNOT_READ_BINLOG.exception(format, arguments);
  }
}
