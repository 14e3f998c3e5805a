package io.arrowraft.cli.quickstart;

import io.arrowraft.cli.progress.ProgressBars;
import io.arrowraft.client.Database;
import io.arrowraft.tpch.TpchTables;
import io.trino.tpch.TpchTable;
import me.tongfei.progressbar.ProgressBar;

/** Creates the TPC-H tables and imports their rows. The tables must not be used concurrently. */
final class TpchLoader {
  private final Database database;
  private final double scale;

  TpchLoader(Database database, double scale) {
    this.database = database;
    this.scale = scale;
  }

  /** Creates a progress bar for loading all tables. */
  ProgressBar progress() {
    return ProgressBars.of(
        "importing TPC-H",
        TpchTables.all().stream().mapToLong(table -> TpchTables.expectedRows(table, scale)).sum());
  }

  /**
   * Loads one table and returns its row count.
   *
   * @param bar advanced by the number of rows loaded
   */
  long load(TpchTable<?> table, ProgressBar bar) {
    long before = bar.getCurrent();
    long loaded =
        TpchTables.load(
            database, TpchTables.NAMESPACE, table, scale, done -> bar.stepTo(before + done));
    bar.stepTo(before + loaded);
    return loaded;
  }
}
