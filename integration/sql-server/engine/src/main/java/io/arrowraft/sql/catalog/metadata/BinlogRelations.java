package io.arrowraft.sql.catalog.metadata;

import io.arrowraft.keys.Timestamp;
import io.arrowraft.sql.catalog.metadata.SystemRelation.Rows;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.sql.session.binlog.BinlogFile;
import io.arrowraft.sql.session.binlog.BinlogPosition;
import io.arrowraft.sql.session.binlog.BinlogRecords;
import io.arrowraft.sql.session.binlog.BinlogState;
import io.arrowraft.sql.session.binlog.StoredBinlog;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/** The rows of the {@code SHOW} statements about the binlog. */
final class BinlogRelations {
  private BinlogRelations() {}

  static void position(CatalogScope scope, Rows rows) {
    ifActive(
        scope,
        (log, state) -> {
          BinlogPosition position = scope.context().session().binlog().position(state);
          rows.add(
              position.fileName(),
              position.offset(),
              String.join(",", log.databases()),
              "",
              state.gtids(position.transactions()).toString());
        });
  }

  static void files(CatalogScope scope, Rows rows) {
    boolean active =
        ifActive(
            scope,
            (log, state) -> {
              List<BinlogFile> files = log.files();
              for (int i = 0; i < files.size(); i++) {
                long size =
                    i + 1 < files.size() ? files.get(i + 1).previousSize() : state.end().offset();
                rows.add(files.get(i).name(), size, "No");
              }
            });
    if (!active) {
      throw SqlError.NO_BINARY_LOG.exception(
          "You are not using binary logging. Run ALTER DATABASE ... BINLOG = ON.");
    }
  }

  static void writer(CatalogScope scope, Rows rows) {
    ifActive(
        scope,
        (log, state) -> {
          long now = log.reader().timestamp().physicalMillis();
          Optional<BinlogRecords.Lease> lease =
              log.lease().filter(each -> each.untilMillis() > now);
          rows.add(
              String.join(",", log.databases()),
              lease.map(BinlogRecords.Lease::server).orElse(null),
              now - new Timestamp(state.checkpoint()).physicalMillis(),
              log.lease().map(BinlogRecords.Lease::error).orElse(""),
              state.lastGap());
        });
  }

  private static boolean ifActive(
      CatalogScope scope, BiConsumer<StoredBinlog, BinlogState> report) {
    StoredBinlog log = StoredBinlog.latest(scope.context().engine().client());
    Optional<BinlogState> state = log.active();
    if (state.isPresent()) {
      scope.user().require(Privilege.REPLICATION_CLIENT, null, null);
      report.accept(log, state.get());
    }
    return state.isPresent();
  }
}
