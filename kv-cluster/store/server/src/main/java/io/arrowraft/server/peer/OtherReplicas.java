package io.arrowraft.server.peer;

import io.arrowraft.server.consistency.ConsistencyChecks;
import io.arrowraft.server.merge.RegionMerges;

/** Sends requests to the stores of a region's other replicas. Thread-safe. */
public interface OtherReplicas extends ConsistencyChecks.Remote, RegionMerges.Remote {}
