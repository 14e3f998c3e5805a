package io.arrowraft.sql.execute.route.spark;

import io.arrowraft.config.Configuration;
import io.arrowraft.runtime.SharedDefaults;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.error.SqlError;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;

/** Derives the properties of the Spark application from the server's settings. */
final class SparkProperties {
  private static final String MASTER = "spark.master";

  /** Larger partitions of a result are split, and smaller ones are merged. */
  private static final long PARTITION_BYTES_MAX = 16L << 20;

  private SparkProperties() {}

  /**
   * Returns the properties. The user's properties override the defaults, but cannot enable the
   * substitution of variables in SQL text.
   *
   * @param scratch a private directory
   */
  static Map<String, String> of(Configuration settings, Path scratch) {
    Map<String, String> given = given(settings);
    int threads = Math.max(1, settings.machine().processors() / 2);
    Map<String, String> all = new TreeMap<>();
    all.put(MASTER, given.getOrDefault(MASTER, "local[" + threads + "]"));
    all.put("spark.app.name", "Arrowraft SQL server");
    all.put("spark.ui.enabled", "false");
    all.put("spark.ui.showConsoleProgress", "false");
    all.put("spark.ui.retainedJobs", "100");
    all.put("spark.ui.retainedStages", "100");
    all.put("spark.ui.retainedTasks", "1000");
    all.put("spark.sql.ui.retainedExecutions", "10");
    all.put("spark.sql.warehouse.dir", scratch.resolve("warehouse").toUri().toString());
    all.put("spark.sql.artifact.isolation.enabled", "false");
    all.put("spark.scheduler.mode", "FAIR");
    // A buffer whose first page reaches its spill threshold would write a file for each row.
    all.put("spark.buffer.pageSize", "4m");
    long partitionBytes =
        Math.min(PARTITION_BYTES_MAX, settings.get(SqlSettings.STATEMENT_MEMORY) / 16);
    all.put("spark.sql.adaptive.advisoryPartitionSizeInBytes", Long.toString(partitionBytes));
    all.put(
        "spark.sql.adaptive.coalescePartitions.minPartitionSize",
        Long.toString(partitionBytes / 16));
    if (isLocal(all)) {
      all.put("spark.driver.host", SharedDefaults.HOST);
      all.put("spark.driver.bindAddress", SharedDefaults.HOST);
      // Other users of this machine can reach Spark's ports on the loopback interface.
      all.put("spark.authenticate", "true");
      // Spark spills beyond this share of the heap. The statements' buffers have another 40%.
      all.put("spark.memory.fraction", "0.3");
      all.put("spark.sql.shuffle.partitions", Integer.toString(Math.max(32, 4 * threads)));
      // A task that runs out of memory must not end the server.
      all.put("spark.executor.killOnFatalError.depth", "0");
    } else {
      // Spark has its own versions of some libraries in the executor jar.
      all.put("spark.executor.userClassPathFirst", "true");
    }
    all.putAll(given);
    all.put("spark.sql.variable.substitute", "false");
    return all;
  }

  /** Returns whether tasks run inside this process. */
  static boolean isLocal(Map<String, String> properties) {
    String master = properties.get(MASTER);
    return master.equals("local") || master.startsWith("local[");
  }

  private static Map<String, String> given(Configuration settings) {
    Map<String, String> given = new TreeMap<>();
    String file = settings.get(SqlSettings.SPARK_PROPERTIES_FILE);
    if (!file.isEmpty()) {
      Properties loaded = new Properties();
      try (Reader text = Files.newBufferedReader(Path.of(file))) {
        loaded.load(text);
      } catch (IOException unreadable) {
        throw SqlError.INVALID_ARGUMENT.exception(
            "Cannot read the file of the setting %s: %s",
            SqlSettings.SPARK_PROPERTIES_FILE.key(), unreadable);
      }
      loaded.stringPropertyNames().forEach(key -> given.put(key, loaded.getProperty(key).strip()));
    }
    for (String property : settings.get(SqlSettings.SPARK_PROPERTIES)) {
      int equals = property.indexOf('=');
      given.put(property.substring(0, equals), property.substring(equals + 1));
    }
    if (!settings.get(SqlSettings.SPARK_MASTER).isEmpty()) {
      given.put(MASTER, settings.get(SqlSettings.SPARK_MASTER));
    }
    return given;
  }
}
