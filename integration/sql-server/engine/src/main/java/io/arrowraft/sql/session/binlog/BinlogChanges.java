package io.arrowraft.sql.session.binlog;

import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.KvClient;
import io.arrowraft.kv.txn.OptimisticTransaction;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;

/** The changes of the binlog that any SQL server can make. */
public final class BinlogChanges {
  private BinlogChanges() {}

  /** Turns logging on or off for a database. Returns false if that changes nothing. */
  public static boolean setMode(KvClient client, String database, BinlogRecords.Mode mode) {
    return client.transact(
        transaction -> {
          StoredBinlog log = new StoredBinlog(client, transaction);
          if (log.isLogged(database) == (mode != BinlogRecords.Mode.OFF)) {
            return false;
          }
          transaction.put(BinlogRecords.database(database), BinlogCodec.encode(mode));
          // Even an unchanged state is written, to conflict with a writer that deactivates the log.
          BinlogState state = log.active().orElseGet(() -> activate(log, transaction));
          transaction.put(BinlogRecords.STATE, BinlogCodec.encode(state));
          return true;
        });
  }

  private static BinlogState activate(StoredBinlog log, OptimisticTransaction transaction) {
    Timestamp now = transaction.timestamp();
    Optional<BinlogState> former = log.state();
    BinlogPosition end = former.map(BinlogState::end).orElse(new BinlogPosition(0, 0, 0));
    BinlogFile file = new BinlogFile(end.file() + 1, end.transactions(), now.physicalMillis(), 0);
    transaction.put(BinlogRecords.file(file.number()), BinlogCodec.encode(file));
    String uuid = former.map(BinlogState::uuid).orElseGet(() -> UUID.randomUUID().toString());
    BinlogState state = new BinlogState(uuid, true, now.value(), file.start(), "");
    state.updateSafePoint(log.client());
    return state;
  }

  /**
   * Removes the oldest files, as long as the file that follows satisfies a condition. The writer
   * deletes their chunks later.
   */
  public static void purge(KvClient client, Predicate<BinlogFile> successor) {
    client.transact(
        transaction -> {
          List<BinlogFile> files = new StoredBinlog(client, transaction).files();
          for (int i = 1; i < files.size() && successor.test(files.get(i)); i++) {
            transaction.delete(BinlogRecords.file(files.get(i - 1).number()));
          }
          return null;
        });
  }
}
