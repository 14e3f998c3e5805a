package io.arrowraft.cli.quickstart;

import io.arrowraft.cli.progress.ProgressBars;
import io.arrowraft.client.ArrowraftClient;
import io.arrowraft.tpch.TpchTables;
import io.trino.tpch.TpchTable;
import me.tongfei.progressbar.ProgressBar;

/** Makes the TPC-H tables and imports their rows, which nobody else uses meanwhile. */
final class TpchLoader {
  private final ArrowraftClient client;
  private final double scale;

  TpchLoader(ArrowraftClient client, double scale) {
    this.client = client;
    this.scale = scale;
  }

  /** Shows how far the loading of all tables is. */
  ProgressBar progress() {
    return ProgressBars.of(
        "importing TPC-H",
        TpchTables.all().stream().mapToLong(table -> TpchTables.expectedRows(table, scale)).sum());
  }

  /**
   * Loads one table; how many rows it has.
   *
   * @param bar moved on by as many
   */
  long load(TpchTable<?> table, ProgressBar bar) {
    long before = bar.getCurrent();
    long loaded =
        TpchTables.load(
            client, TpchTables.NAMESPACE, table, scale, done -> bar.stepTo(before + done));
    bar.stepTo(before + loaded);
    return loaded;
  }
}
