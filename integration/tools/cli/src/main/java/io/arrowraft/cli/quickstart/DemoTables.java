package io.arrowraft.cli.quickstart;

import io.arrowraft.client.Arrowraft;
import io.arrowraft.client.Database;
import io.arrowraft.client.error.RoutingException;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.client.options.Timeouts;
import io.arrowraft.tpch.TpchTables;
import io.trino.tpch.TpchTable;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Properties;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import me.tongfei.progressbar.ProgressBar;

/**
 * Loads the TPC-H tables once into a cluster started by {@code up}. A file in the data directory
 * records which tables are complete. A table whose load was interrupted is reloaded, and a
 * user-created table with the same name is left unchanged.
 */
public final class DemoTables {
  private static final String FILE = "demo-tables";
  private static final String LOADING = "loading";

  private static final int ATTEMPTS = 10;

  private static final Timeouts LONG_TIMEOUTS =
      new Timeouts(
          Duration.ofSeconds(10),
          Duration.ofMinutes(2),
          Duration.ofSeconds(10),
          Duration.ofSeconds(10));

  private final ClientOptions cluster;
  private final Path file;
  private final double scale;
  private final PrintWriter out;

  /**
   * @param data the cluster's root data directory
   * @param scale the TPC-H scale factor; existing tables are not reloaded at the new scale
   * @param out receives status messages for the user
   */
  public DemoTables(ClientOptions cluster, Path data, double scale, PrintWriter out) {
    this.cluster = cluster;
    this.file = data.resolve(FILE);
    this.scale = scale;
    this.out = out;
  }

  /** Loads the missing tables and returns once all tables exist. */
  public void load() throws IOException {
    try (Database database = connect()) {
      Properties known = read();
      List<String> present = database.catalog().tables();
      TpchLoader loader = new TpchLoader(database, scale);
      StringJoiner found = new StringJoiner(", ");
      try (ProgressBar bar = loader.progress()) {
        // Load the largest table first, so that its column chunks are built while the others load.
        List<TpchTable<?>> tables = new ArrayList<>(TpchTables.all());
        Collections.reverse(tables);
        for (TpchTable<?> table : tables) {
          String name = TpchTables.NAMESPACE + "." + TpchTables.name(table);
          boolean interrupted = LOADING.equals(known.getProperty(name));
          if (present.contains(name) && !interrupted) {
            found.add(name + " (" + known.getProperty(name, "not created by --demo") + ")");
            continue;
          }
          if (present.contains(name)) {
            database.catalog().dropTable(name);
          }
          write(known, name, LOADING);
          long rows = loader.load(table, bar);
          write(known, name, "scale %s, %d rows".formatted(scale, rows));
        }
      }
      if (found.length() > 0) {
        out.println("demo: skipped existing tables: " + found);
      }
      out.println("demo: the TPC-H tables are ready: " + names());
      out.flush();
    }
  }

  /** Connects with retries, because the placement driver may respond slowly on a busy machine. */
  private Database connect() {
    ClientOptions options = cluster.withTimeouts(LONG_TIMEOUTS);
    for (int attempt = 1; ; attempt++) {
      try {
        return Arrowraft.connect(options);
      } catch (RoutingException unreachable) {
        if (attempt == ATTEMPTS) {
          throw unreachable;
        }
      }
    }
  }

  private static String names() {
    return TpchTables.all().stream()
        .map(table -> TpchTables.NAMESPACE + "." + TpchTables.name(table))
        .collect(Collectors.joining(", "));
  }

  private Properties read() throws IOException {
    Properties known = new Properties();
    if (Files.exists(file)) {
      known.load(new StringReader(Files.readString(file, StandardCharsets.UTF_8)));
    }
    return known;
  }

  private void write(Properties known, String table, String state) throws IOException {
    known.setProperty(table, state);
    StringBuilder lines = new StringBuilder();
    known.stringPropertyNames().stream()
        .sorted()
        .forEach(
            name -> lines.append(name).append('=').append(known.getProperty(name)).append('\n'));
    Path draft = file.resolveSibling(FILE + ".new");
    Files.writeString(draft, lines, StandardCharsets.UTF_8);
    Files.move(draft, file, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
  }
}
