package io.arrowraft.sql.binlog.capture;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.sql.binlog.event.BinlogEvent;
import io.arrowraft.sql.binlog.event.EventEncoder;
import io.arrowraft.sql.binlog.event.EventHeader;
import io.arrowraft.sql.session.binlog.BinlogChunk;
import io.arrowraft.sql.session.binlog.BinlogCodec;
import io.arrowraft.sql.session.binlog.BinlogFile;
import io.arrowraft.sql.session.binlog.BinlogPosition;
import io.arrowraft.sql.session.binlog.BinlogRecords;
import io.arrowraft.sql.session.binlog.BinlogState;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends transactions to the stored binlog. Their timestamps must not decrease. After a failure,
 * the writer must discard this object.
 */
final class BinlogAppender {
  private static final Logger LOG = LoggerFactory.getLogger(BinlogAppender.class);
  private static final int CHUNK_BYTES = 128 << 10;
  private static final int STORE_BYTES = 2 << 20;
  private static final int ROWS_EVENT_BYTES = 32 << 10;

  private final WriterLease lease;
  private final BinlogMeters meters;
  private final long fileBytes;
  private final UUID source;
  private final EventEncoder events = new EventEncoder();

  private BinlogState published;
  private BinlogFile file;
  private long offset;
  private long transactions;
  private Timestamp commit;
  private String lastGap;

  // The data that is not stored yet.
  private final List<BinlogFile> newFiles = new ArrayList<>();
  private final List<BinlogChunk> chunks = new ArrayList<>();
  private final List<BinlogChunk.Start> starts = new ArrayList<>();
  private final ByteArrayOutputStream chunk = new ByteArrayOutputStream();
  private long unpublishedBytes;
  private boolean deferred;

  // The open transaction of rows, and its rows that are not in an event yet.
  private boolean inTransaction;
  private final ByteArrayOutputStream images = new ByteArrayOutputStream();
  private @Nullable RowFormat imageFormat;
  private int imageType;

  /** Creates an appender at the end of a log, whose last file is given. */
  BinlogAppender(
      WriterLease lease, BinlogMeters meters, long fileBytes, BinlogState state, BinlogFile file) {
    this.lease = lease;
    this.meters = meters;
    this.fileBytes = fileBytes;
    this.source = UUID.fromString(state.uuid());
    this.published = state;
    this.file = file;
    this.offset = state.end().offset();
    this.transactions = state.end().transactions();
    this.commit = new Timestamp(state.checkpoint());
    this.lastGap = state.lastGap();
    if (offset == BinlogPosition.FIRST_OFFSET) {
      writeFileHeader();
    }
  }

  BinlogState published() {
    return published;
  }

  boolean hasUnpublished() {
    return unpublishedBytes > 0;
  }

  void keepAlive() {
    lease.keepAlive();
  }

  /**
   * Adds the image of a row, or both images of an update, and starts a transaction if none is open.
   */
  void row(Timestamp at, RowFormat format, int type, byte[] image) {
    if (!inTransaction) {
      start(at, false);
      write(events.query(format.schema().namespace(), "BEGIN", EventHeader.SUPPRESS_USE));
      inTransaction = true;
    }
    if (!format.equals(imageFormat) || type != imageType || images.size() >= ROWS_EVENT_BYTES) {
      writeRows();
    }
    imageFormat = format;
    imageType = type;
    images.writeBytes(image);
  }

  private void writeRows() {
    if (imageFormat != null && images.size() > 0) {
      write(imageFormat.tableMap());
      write(imageFormat.rows(imageType, images.toByteArray()));
      images.reset();
    }
  }

  /** Ends the transaction of rows, if one is open. */
  void endTransaction() {
    if (inTransaction) {
      writeRows();
      write(events.xid(transactions));
      inTransaction = false;
    }
  }

  /** Adds DDL as a separate transaction. */
  void statement(Timestamp at, String database, String sql, int flags) {
    BinlogEvent query = events.query(database, sql, flags);
    start(at, true);
    write(query);
  }

  /** Adds a GTID at which consumers fail. The reason is a clause without a final period. */
  void gap(Timestamp at, String reason) {
    start(at, false);
    write(events.gap(reason));
    lastGap = "%s:%d: %s".formatted(source, transactions, reason);
    meters.gaps().increment();
    LOG.warn("The binlog has a gap: {}", lastGap);
  }

  /** Publishes nothing before the next call of {@link #publish}, however much is added. */
  void deferPublication() {
    deferred = true;
  }

  private void start(Timestamp at, boolean statement) {
    endTransaction();
    if (!deferred && at.isAfter(commit) && unpublishedBytes >= STORE_BYTES) {
      publish(at.previous(), transaction -> {});
    }
    commit = at;
    if (offset >= fileBytes) {
      rotate();
    }
    starts.add(new BinlogChunk.Start(at.value(), chunk.size()));
    write(events.gtid(source, ++transactions, at, statement));
  }

  /** Closes the current file if it has transactions and was created before a time. */
  void rotateIfOlder(Timestamp now, long createdMillis) {
    if (transactions > file.transactionsBefore() && file.createdMillis() < createdMillis) {
      commit = now;
      rotate();
    }
  }

  private void rotate() {
    write(events.rotate(file.number() + 1, BinlogPosition.FIRST_OFFSET, 0));
    endChunk();
    file = new BinlogFile(file.number() + 1, transactions, commit.physicalMillis(), offset);
    newFiles.add(file);
    offset = BinlogPosition.FIRST_OFFSET;
    writeFileHeader();
  }

  private void writeFileHeader() {
    write(events.formatDescription());
    write(events.previousGtids(source, transactions));
  }

  private void write(BinlogEvent event) {
    byte[] bytes = event.encode(commit.physicalMillis() / 1000, offset + event.length());
    unpublishedBytes += bytes.length;
    for (int done = 0; done < bytes.length; ) {
      int length = Math.min(bytes.length - done, CHUNK_BYTES - chunk.size());
      chunk.write(bytes, done, length);
      done += length;
      offset += length;
      if (chunk.size() == CHUNK_BYTES) {
        endChunk();
      }
    }
    // The chunks of a large transaction are stored before it ends, where no reader looks.
    if (chunks.size() > 2 * STORE_BYTES / CHUNK_BYTES) {
      store(transaction -> {});
    }
  }

  private void endChunk() {
    if (chunk.size() > 0) {
      chunks.add(
          new BinlogChunk(
              file.number(),
              offset - chunk.size(),
              List.copyOf(starts),
              Bytes.wrap(chunk.toByteArray())));
      starts.clear();
      chunk.reset();
    }
  }

  private void store(Consumer<OptimisticTransaction> more) {
    lease.fenced(
        transaction -> {
          chunks.forEach(each -> each.put(transaction));
          more.accept(transaction);
          return null;
        });
    chunks.clear();
  }

  /**
   * Makes everything visible that was added, which must be all commits up to the checkpoint.
   *
   * @param also further writes of the same transaction
   */
  void publish(Timestamp checkpoint, Consumer<OptimisticTransaction> also) {
    endChunk();
    BinlogState next =
        new BinlogState(
            published.uuid(),
            true,
            checkpoint.value(),
            new BinlogPosition(file.number(), offset, transactions),
            lastGap);
    store(
        transaction -> {
          also.accept(transaction);
          newFiles.forEach(
              each -> transaction.put(BinlogRecords.file(each.number()), BinlogCodec.encode(each)));
          transaction.put(BinlogRecords.STATE, BinlogCodec.encode(next));
        });
    meters.transactions().increment((double) (transactions - published.end().transactions()));
    meters.bytes().increment((double) unpublishedBytes);
    meters.checkpointMillis().set(checkpoint.physicalMillis());
    newFiles.clear();
    unpublishedBytes = 0;
    deferred = false;
    published = next;
  }
}
