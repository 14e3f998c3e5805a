package io.arrowraft.spark.planner.scan;

import io.arrowraft.keys.Timestamps;
import io.arrowraft.runtime.Durations;
import io.arrowraft.spark.planner.columnar.ScanMetric;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import org.apache.spark.sql.connector.metric.CustomMetric;
import org.apache.spark.sql.connector.metric.CustomTaskMetric;

/**
 * Adapts scan metrics to Spark's {@code CustomMetric} API. Spark instantiates a metric by class
 * name to display it, so each needs its own class with a no-argument constructor.
 */
final class ScanMetrics {
  private ScanMetrics() {}

  static CustomMetric of(ScanMetric metric) {
    return switch (metric) {
      case ROWS_SCANNED -> new RowsScanned();
      case ROWS_SENT -> new RowsSent();
      case INDEX_ENTRIES -> new IndexEntriesScanned();
      case ROWS_LOOKED_UP -> new RowsLookedUp();
      case BYTES_SENT -> new BytesSent();
      case BATCHES -> new Batches();
      case REGIONS -> new Regions();
      case ROWS_FROM_CHUNKS -> new RowsFromChunks();
      case REPLICA_REGIONS -> new ReplicaRegions();
      case FRESHNESS_MICROS -> new Freshness();
      case STORE_MILLIS -> new StoreMillis();
      case RETRIES -> new Retries();
      case WAIT_MILLIS -> new WaitMillis();
      case JOIN_KEYS -> new JoinKeysSent();
      case READ_TIMESTAMP -> new ReadTimestamp();
    };
  }

  static CustomTaskMetric driverValue(ScanMetric metric, long value) {
    return new DriverValue(metric.key(), value);
  }

  private record DriverValue(String name, long value) implements CustomTaskMetric {}

  /** A metric whose total is the sum over tasks. */
  abstract static class Sum implements CustomMetric {
    private final ScanMetric metric;

    Sum(ScanMetric metric) {
      this.metric = metric;
    }

    @Override
    public String name() {
      return metric.key();
    }

    @Override
    public String description() {
      return metric.description();
    }

    @Override
    public String aggregateTaskMetrics(long[] values) {
      return Long.toString(Arrays.stream(values).sum());
    }
  }

  public static final class RowsScanned extends Sum {
    public RowsScanned() {
      super(ScanMetric.ROWS_SCANNED);
    }
  }

  public static final class RowsSent extends Sum {
    public RowsSent() {
      super(ScanMetric.ROWS_SENT);
    }
  }

  public static final class IndexEntriesScanned extends Sum {
    public IndexEntriesScanned() {
      super(ScanMetric.INDEX_ENTRIES);
    }
  }

  public static final class RowsLookedUp extends Sum {
    public RowsLookedUp() {
      super(ScanMetric.ROWS_LOOKED_UP);
    }
  }

  public static final class BytesSent extends Sum {
    public BytesSent() {
      super(ScanMetric.BYTES_SENT);
    }
  }

  public static final class Batches extends Sum {
    public Batches() {
      super(ScanMetric.BATCHES);
    }
  }

  public static final class Regions extends Sum {
    public Regions() {
      super(ScanMetric.REGIONS);
    }
  }

  public static final class Retries extends Sum {
    public Retries() {
      super(ScanMetric.RETRIES);
    }
  }

  public static final class RowsFromChunks extends Sum {
    public RowsFromChunks() {
      super(ScanMetric.ROWS_FROM_CHUNKS);
    }
  }

  public static final class ReplicaRegions extends Sum {
    public ReplicaRegions() {
      super(ScanMetric.REPLICA_REGIONS);
    }
  }

  public static final class Freshness extends Sum {
    public Freshness() {
      super(ScanMetric.FRESHNESS_MICROS);
    }

    @Override
    public String aggregateTaskMetrics(long[] values) {
      return String.format(Locale.ROOT, "%.1f ms", Arrays.stream(values).max().orElse(0) / 1e3);
    }
  }

  public static final class WaitMillis extends Millis {
    public WaitMillis() {
      super(ScanMetric.WAIT_MILLIS);
    }
  }

  public static final class StoreMillis extends Millis {
    public StoreMillis() {
      super(ScanMetric.STORE_MILLIS);
    }
  }

  /** A sum of milliseconds. */
  abstract static class Millis extends Sum {
    Millis(ScanMetric metric) {
      super(metric);
    }

    @Override
    public String aggregateTaskMetrics(long[] values) {
      return Durations.format(Duration.ofMillis(Arrays.stream(values).sum()));
    }
  }

  public static final class JoinKeysSent extends Sum {
    public JoinKeysSent() {
      super(ScanMetric.JOIN_KEYS);
    }
  }

  /** The scan's read timestamp. The driver reports it once, so the sum equals that value. */
  public static final class ReadTimestamp extends Sum {
    public ReadTimestamp() {
      super(ScanMetric.READ_TIMESTAMP);
    }

    @Override
    public String aggregateTaskMetrics(long[] values) {
      return Timestamps.describe(Arrays.stream(values).sum());
    }
  }
}
