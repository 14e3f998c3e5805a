package io.arrowraft.coprocessor.read;

import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.function.WarningLog;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.coprocessor.QueryTag;
import io.arrowraft.kv.coprocessor.ReplicaRouting;
import java.util.List;
import java.util.Objects;

/**
 * A request to run a plan over key ranges at one timestamp.
 *
 * @param ranges ranges of plain keys, sorted and non-overlapping
 * @param warnings receives the warnings of the plan's expressions
 */
public record ReadRequest(
    PlanRequest plan,
    List<KeyRange> ranges,
    Timestamp timestamp,
    ReadLimits limits,
    ReplicaRouting routing,
    QueryTag query,
    WarningLog warnings) {
  public ReadRequest {
    Objects.requireNonNull(plan, "plan");
    ranges = List.copyOf(ranges);
    Objects.requireNonNull(timestamp, "timestamp");
    Objects.requireNonNull(limits, "limits");
    Objects.requireNonNull(routing, "routing");
  }

  /**
   * Creates a request that reads from columnar learners where they exist, and from leaders
   * otherwise.
   */
  public ReadRequest(
      PlanRequest plan, List<KeyRange> ranges, Timestamp timestamp, ReadLimits limits) {
    this(plan, ranges, timestamp, limits, ReplicaRouting.AUTO, QueryTag.NONE, new WarningLog());
  }

  public ReadRequest withRouting(ReplicaRouting other) {
    return new ReadRequest(plan, ranges, timestamp, limits, other, query, warnings);
  }

  public ReadRequest withQuery(QueryTag other) {
    return new ReadRequest(plan, ranges, timestamp, limits, routing, other, warnings);
  }
}
