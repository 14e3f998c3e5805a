package io.arrowraft.raft;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.concurrent.TimeUnit;

/** Metrics aggregated over all groups of a node. Thread-safe. */
public final class RaftMeters {
  private final Counter proposals;
  private final Counter rejectedProposals;
  private final Counter rejectedMessages;
  private final Counter elections;
  private final Counter leaderships;
  private final Timer append;
  private final Timer commit;

  public RaftMeters(MeterRegistry meters) {
    proposals =
        counter(meters, "proposals", "Number of proposals accepted by Raft leaders on this node");
    rejectedProposals = counter(meters, "refused_proposals", "Number of rejected Raft proposals");
    rejectedMessages =
        counter(meters, "refused_messages", "Number of Raft messages rejected as invalid");
    elections =
        counter(
            meters,
            "elections",
            "Number of elections in which a replica on this node requested votes");
    leaderships =
        counter(meters, "leaderships", "Number of times a replica on this node became leader");
    append = timer(meters, "append", "Time from submitting a Raft log write until it is durable");
    commit =
        timer(
            meters,
            "commit",
            "Time from proposing an entry until it is passed to the state machine");
  }

  private static Counter counter(MeterRegistry meters, String noun, String description) {
    return Counter.builder("arrowraft_raft_" + noun + "_total")
        .description(description)
        .register(meters);
  }

  private static Timer timer(MeterRegistry meters, String noun, String description) {
    return Timer.builder("arrowraft_raft_" + noun + "_seconds")
        .description(description)
        .register(meters);
  }

  void onProposal(boolean accepted) {
    (accepted ? proposals : rejectedProposals).increment();
  }

  void onMessageRejected() {
    rejectedMessages.increment();
  }

  void onElection() {
    elections.increment();
  }

  void onLeadership() {
    leaderships.increment();
  }

  void onAppended(long nanos) {
    append.record(nanos, TimeUnit.NANOSECONDS);
  }

  void onCommitted(long nanos) {
    commit.record(nanos, TimeUnit.NANOSECONDS);
  }
}
