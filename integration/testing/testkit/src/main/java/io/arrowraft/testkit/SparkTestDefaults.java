package io.arrowraft.testkit;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A JUnit extension that tunes Spark for many queries on few rows. It sets system properties, which
 * Spark reads when it starts, so the test's own settings and options such as {@code
 * -Dspark.sql.shuffle.partitions=200} take precedence.
 *
 * <p>Spark applications in other processes keep Spark's defaults, and so test those.
 */
public final class SparkTestDefaults implements BeforeAllCallback, AfterAllCallback {
  private static final Map<String, String> DEFAULTS =
      Map.ofEntries(
          // With isolation, each session compiles its generated code again, and the compiler
          // looks up classes through requests to the driver.
          Map.entry("spark.sql.artifact.isolation.enabled", "false"),
          Map.entry("spark.sql.codegen.cache.maxEntries", "1000"),
          // By default, each map task opens up to 200 files.
          Map.entry("spark.sql.shuffle.partitions", "2"),
          Map.entry("spark.shuffle.checksum.enabled", "false"),
          // By default, each stage allocates 4 MiB to broadcast its tasks, and each sort or
          // aggregation up to 64 MiB.
          Map.entry("spark.broadcast.blockSize", "256k"),
          Map.entry("spark.buffer.pageSize", "4m"),
          // Spark formats and retains each plan even if the UI is disabled.
          Map.entry("spark.ui.enabled", "false"),
          Map.entry("spark.sql.ui.explainMode", "simple"),
          Map.entry("spark.sql.ui.retainedExecutions", "50"));

  private final List<String> applied = new ArrayList<>();

  @Override
  public void beforeAll(ExtensionContext context) {
    DEFAULTS.forEach(
        (name, value) -> {
          if (System.getProperties().putIfAbsent(name, value) == null) {
            applied.add(name);
          }
        });
  }

  @Override
  public void afterAll(ExtensionContext context) {
    applied.forEach(System::clearProperty);
    applied.clear();
  }
}
