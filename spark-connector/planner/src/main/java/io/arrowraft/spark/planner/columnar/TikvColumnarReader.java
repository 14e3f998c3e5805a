package io.arrowraft.spark.planner.columnar;

import io.arrowraft.coprocessor.read.ReadBatch;
import io.arrowraft.coprocessor.read.ReadStatistics;
import io.arrowraft.coprocessor.read.TableReader;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.arrow.vector.FieldVector;
import org.apache.spark.TaskContext;
import org.apache.spark.sql.connector.metric.CustomTaskMetric;
import org.apache.spark.sql.connector.read.PartitionReader;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.vectorized.ColumnVector;
import org.apache.spark.sql.vectorized.ColumnarBatch;
import org.apache.spark.util.TaskCompletionListener;
import org.jspecify.annotations.Nullable;

/** Passes a task's Arrow batches from the stores to Spark without converting them to rows. */
public final class TikvColumnarReader implements PartitionReader<ColumnarBatch> {
  private final ReadTask task;
  private final StructType schema;
  private final TableReader reader;

  /** Null unless Comet converts the batches. */
  private final @Nullable CometVectors comet;

  private List<FieldVector> wrapped = List.of();
  private ColumnVector[] columns = new ColumnVector[0];
  private @Nullable ColumnarBatch batch;
  private boolean closed;

  /**
   * Starts the task's read.
   *
   * @param schema the columns that Spark reads
   */
  public TikvColumnarReader(BatchSource source, ReadTask task, StructType schema) {
    this.schema = schema;
    this.task = task;
    this.reader = source.open(task);
    TaskContext context = TaskContext.get();
    comet = context != null && CometVectors.areWanted() ? new CometVectors(schema.size()) : null;
    if (context != null) {
      // Downstream operators may reference the last batch until the task completes or fails.
      context.addTaskCompletionListener(new CloseAtEnd(this));
    }
  }

  private record CloseAtEnd(TikvColumnarReader reader) implements TaskCompletionListener {
    @Override
    public void onTaskCompletion(TaskContext context) {
      reader.free();
    }
  }

  @Override
  public boolean next() {
    if (closed) {
      return false;
    }
    Optional<ReadBatch> next = reader.next();
    if (next.isEmpty()) {
      batch = null;
      return false;
    }
    wrap(next.get());
    return true;
  }

  @Override
  public ColumnarBatch get() {
    return Objects.requireNonNull(batch, "The reader has no current batch");
  }

  /**
   * Returns the Arrow vectors of the current batch, which the reader owns. They correspond to the
   * columns one to one unless the stores read the fields of a struct as separate columns.
   */
  public List<FieldVector> vectors() {
    return wrapped;
  }

  public ReadStatistics statistics() {
    return reader.statistics();
  }

  private void wrap(ReadBatch next) {
    if (batch == null || !isWrapped(next.vectors())) {
      wrapped = next.vectors();
      IdentityHashMap<FieldVector, FieldVector> dictionaries = new IdentityHashMap<>();
      next.dictionaries()
          .forEach((column, values) -> dictionaries.put(wrapped.get(column), values));
      columns = ArrowResultVector.of(ArrowResultVector.childTypes(schema), wrapped, dictionaries);
      batch = new ColumnarBatch(comet == null ? columns : comet.substitute(columns));
    }
    ArrowResultVector.refresh(columns);
    if (comet != null) {
      comet.load(columns, next.rowCount());
    }
    batch.setNumRows(next.rowCount());
  }

  @SuppressWarnings("ReferenceEquality") // compares vector identity, not contents
  private boolean isWrapped(List<FieldVector> vectors) {
    for (int i = 0; i < vectors.size(); i++) {
      if (vectors.get(i) != wrapped.get(i)) {
        return false;
      }
    }
    return true;
  }

  @Override
  public CustomTaskMetric[] currentMetricsValues() {

    List<CustomTaskMetric> values = new ArrayList<>();
    for (ScanMetric metric : ScanMetric.values()) {
      metric.valueOf(task, reader).ifPresent(value -> values.add(new Value(metric.key(), value)));
    }
    return values.toArray(CustomTaskMetric[]::new);
  }

  private record Value(String name, long value) implements CustomTaskMetric {
    @Override
    public CustomTaskMetric mergeWith(CustomTaskMetric other) {
      boolean greatest = name.equals(ScanMetric.FRESHNESS_MICROS.key());
      return new Value(name, greatest ? Math.max(value, other.value()) : value + other.value());
    }
  }

  /** Stops reading. Within a task, the last batch stays readable until the task ends. */
  @Override
  public void close() {
    closed = true;
    if (TaskContext.get() == null) {
      free();
    }
  }

  private void free() {
    closed = true;
    if (comet != null) {
      comet.close();
    }
    reader.close();
  }
}
