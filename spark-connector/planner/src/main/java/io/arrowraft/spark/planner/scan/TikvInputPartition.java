package io.arrowraft.spark.planner.scan;

import io.arrowraft.spark.planner.cluster.SnapshotRead;
import io.arrowraft.spark.planner.cluster.TaskLocality;
import io.arrowraft.spark.planner.columnar.ReadTask;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.read.HasPartitionKey;
import org.apache.spark.sql.connector.read.InputPartition;

/** Input partition of one task: what it reads and its preferred hosts. */
public sealed class TikvInputPartition implements InputPartition {
  private static final long serialVersionUID = 1L;

  private final ReadTask task;
  private final List<String> hosts;

  /**
   * Protects the versions that the task reads from garbage collection. Set only on the driver,
   * where tasks are scheduled.
   */
  private final transient SnapshotRead read;

  /**
   * @param hosts the hosts of the leaders of the task's regions
   */
  public TikvInputPartition(ReadTask task, List<String> hosts, SnapshotRead read) {
    this.task = task;
    this.hosts = hosts;
    this.read = read;
  }

  /** Returns the hosts of the leaders of the task's regions. */
  public List<String> hosts() {
    return hosts;
  }

  public ReadTask task() {
    return task;
  }

  /**
   * Returns the task's preferred hosts and reports to {@code RunningQueries} that the task is about
   * to run. Spark calls this method on the driver each time it schedules the task.
   */
  @Override
  public String[] preferredLocations() {
    Optional.ofNullable(read).ifPresent(SnapshotRead::onTaskScheduled);
    return TaskLocality.preferredHosts(hosts);
  }

  /** Returns a copy that declares to Spark that it contains exactly the rows of one key. */
  InputPartition withKey(InternalRow key) {
    return new Keyed(this, key, Optional::empty);
  }

  /** A task that contains exactly the rows of one partition key. */
  static final class Keyed extends TikvInputPartition implements HasPartitionKey {
    private static final long serialVersionUID = 1L;

    private final InternalRow key;
    private final transient Supplier<Optional<InputPartition>> replacement;

    private Keyed(
        TikvInputPartition plain, InternalRow key, Supplier<Optional<InputPartition>> replacement) {
      super(plain.task, plain.hosts, plain.read);
      this.key = key;
      this.replacement = replacement;
    }

    /**
     * Returns a copy that is serialized as another task for the same key, if one exists by then.
     */
    Keyed sentAs(Supplier<Optional<InputPartition>> other) {
      return new Keyed(this, key, other);
    }

    private Object writeReplace() {
      return replacement == null ? this : replacement.get().orElse(this);
    }

    @Override
    public InternalRow partitionKey() {
      return key;
    }
  }
}
