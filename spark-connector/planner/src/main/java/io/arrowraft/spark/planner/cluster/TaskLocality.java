package io.arrowraft.spark.planner.cluster;

import java.util.List;
import org.apache.spark.SparkContext;
import org.apache.spark.SparkContext$;
import scala.Option;

/** Chooses the hosts on which Spark should prefer to run a task. */
public final class TaskLocality {
  private TaskLocality() {}

  /**
   * Returns {@code storeHosts}, or no hosts in local mode. A local scheduler offers its cores only
   * when a job starts or a task ends. If it held a task back to wait for another host while no task
   * was running, the job would never continue.
   */
  public static String[] preferredHosts(List<String> storeHosts) {
    Option<SparkContext> context = SparkContext$.MODULE$.getActive();
    return context.isDefined() && context.get().isLocal()
        ? new String[0]
        : storeHosts.toArray(String[]::new);
  }
}
