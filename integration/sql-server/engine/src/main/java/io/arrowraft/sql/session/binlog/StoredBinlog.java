package io.arrowraft.sql.session.binlog;

import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.catalog.record.PrefixScan;
import io.arrowraft.client.data.KeyValue;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.KvClient;
import io.arrowraft.kv.keyvalue.ScanPage;
import io.arrowraft.kv.keyvalue.ScanRange;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.sql.session.binlog.BinlogRecords.Mode;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The binlog at the timestamp of a snapshot or a transaction. */
public record StoredBinlog(KvClient client, TransactionalReader reader) {
  private static final int PAGE_CHUNKS = 16;

  public static StoredBinlog latest(KvClient client) {
    return new StoredBinlog(client, client.awaitRead(client.snapshot()));
  }

  /** Returns the state, or empty if no database has ever been logged. */
  public Optional<BinlogState> state() {
    return get(BinlogRecords.STATE).map(BinlogCodec::decodeState);
  }

  /** Returns the state if the log is on. */
  public Optional<BinlogState> active() {
    return state().filter(BinlogState::active);
  }

  public Optional<BinlogRecords.Lease> lease() {
    return get(BinlogRecords.LEASE).map(BinlogCodec::decodeLease);
  }

  public Optional<BinlogFile> file(long number) {
    return get(BinlogRecords.file(number)).map(BinlogCodec::decodeFile);
  }

  public boolean isLogged(String database) {
    return get(BinlogRecords.database(database)).map(BinlogCodec::decodeMode).orElse(Mode.OFF)
        != Mode.OFF;
  }

  private Optional<Bytes> get(Bytes key) {
    return client.awaitRead(reader.get(key));
  }

  /** Returns the databases that are or have been logged. */
  public SortedMap<String, Mode> modes() {
    SortedMap<String, Mode> modes = new TreeMap<>();
    for (KeyValue pair : client.awaitRead(PrefixScan.pairs(reader, BinlogRecords.DATABASES))) {
      modes.put(BinlogRecords.databaseOf(pair.key()), BinlogCodec.decodeMode(pair.value()));
    }
    return modes;
  }

  /** Returns the databases that are logged. */
  public List<String> databases() {
    SortedMap<String, Mode> modes = modes();
    return modes.keySet().stream().filter(name -> modes.get(name) != Mode.OFF).toList();
  }

  /** Returns the files, oldest first. */
  public List<BinlogFile> files() {
    return client.awaitRead(PrefixScan.pairs(reader, BinlogRecords.FILES)).stream()
        .map(pair -> BinlogCodec.decodeFile(pair.value()))
        .toList();
  }

  /** Returns the oldest file of an active log. */
  public BinlogFile firstFile() {
    ScanPage first =
        client.awaitRead(reader.scan(BinlogRecords.FILES, MetaKeys.endOf(BinlogRecords.FILES), 1));
    return BinlogCodec.decodeFile(first.pairs().get(0).value());
  }

  /** Returns some of the chunks that start at or after an offset and before {@code end}. */
  public List<BinlogChunk> chunks(long file, long offset, BinlogPosition end) {
    return scan(
        ScanRange.of(
            BinlogRecords.chunk(file, offset), BinlogRecords.chunk(end.file(), end.offset())),
        PAGE_CHUNKS);
  }

  /** Returns the last chunk of a file that starts at or before an offset. */
  public Optional<BinlogChunk> chunkAt(long file, long offset) {
    ScanRange before =
        ScanRange.of(BinlogRecords.chunk(file, 0), BinlogRecords.chunk(file, offset + 1));
    return scan(before.downwards(), 1).stream().findFirst();
  }

  private List<BinlogChunk> scan(ScanRange range, int limit) {
    return range.isEmpty()
        ? List.of()
        : client.awaitRead(reader.scan(range, limit)).pairs().stream()
            .map(BinlogChunk::decode)
            .toList();
  }

  /**
   * Returns the position after the last commit up to a timestamp, which the checkpoint must have
   * reached.
   *
   * @param from an earlier end of the log that is not after the result
   */
  public BinlogPosition positionOf(Timestamp timestamp, BinlogPosition from, BinlogPosition end) {
    long transactions = from.transactions();
    List<BinlogChunk> page = chunks(from.file(), from.offset(), end);
    while (!page.isEmpty()) {
      for (BinlogChunk chunk : page) {
        for (BinlogChunk.Start start : chunk.starts()) {
          if (start.commit() > timestamp.value()) {
            return new BinlogPosition(chunk.file(), chunk.offset() + start.index(), transactions);
          }
          transactions++;
        }
      }
      BinlogChunk last = page.get(page.size() - 1);
      page = chunks(last.file(), last.end(), end);
    }
    return end;
  }
}
