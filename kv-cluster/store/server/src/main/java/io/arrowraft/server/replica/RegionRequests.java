package io.arrowraft.server.replica;

import io.arrowraft.keys.Timestamps;
import io.arrowraft.proto.metapb.RegionEpoch;
import io.arrowraft.proto.store.RegionCommand;
import io.arrowraft.proto.store.StagedFile;
import io.arrowraft.raft.CommittedEntry;
import io.arrowraft.raft.LeaderLease;
import io.arrowraft.raft.ProposalResult;
import io.arrowraft.raft.RaftGroup;
import io.arrowraft.runtime.Async;
import io.arrowraft.server.region.BusyCause;
import io.arrowraft.server.region.ClosedTimestamp;
import io.arrowraft.server.region.CollectStep;
import io.arrowraft.server.region.InvalidCommandException;
import io.arrowraft.server.region.LeaderSnapshot;
import io.arrowraft.server.region.Leadership;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.region.RegionErrorException;
import io.arrowraft.server.region.RegionErrors;
import io.arrowraft.server.region.RegionSnapshot;
import io.arrowraft.server.region.RequestTimes;
import io.arrowraft.server.region.SafePointPassedException;
import io.arrowraft.server.region.UndeterminedResultException;
import io.arrowraft.server.state.VersionedProto;
import io.arrowraft.storage.engine.CorruptDataException;
import io.arrowraft.storage.engine.EngineException;
import io.arrowraft.storage.engine.WriteBatch;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the reads and writes of one replica: admission, validation, proposals and deadlines.
 * Requests arrive from any thread; checks and proposals run on the region's event loop.
 */
public final class RegionRequests {
  private static final Logger LOG = LoggerFactory.getLogger(RegionRequests.class);
  private static final byte[] NO_READ_DESCRIPTION = {};

  private final ReplicaHost<?> host;
  private final Replica peer;
  private final long regionId;
  private final AtomicInteger inFlight = new AtomicInteger();
  private final RequestTimeouts waiting = new RequestTimeouts();
  private final IndexReads indexReads;
  private final RegionReads opener;
  private final PendingIngests ingests;
  private volatile ClosedTimestamp closed;

  public RegionRequests(ReplicaHost<?> host, Replica peer) {
    this.host = host;
    this.peer = peer;
    this.regionId = peer.regionId();
    this.indexReads = new IndexReads(peer);
    this.ingests = new PendingIngests(peer, host.engine());
    this.opener = new RegionReads(host, regionId, peer.traffic().load());
  }

  public CompletableFuture<RegionSnapshot> snapshot(RegionContext request) {
    return snapshot(request, NO_READ_DESCRIPTION);
  }

  /**
   * Opens a snapshot for a read, using the lease if possible and a read index otherwise.
   *
   * @param readDescription description of the read, which the leader checks against its in-memory
   *     locks; empty to skip that check
   */
  public CompletableFuture<RegionSnapshot> snapshot(RegionContext request, byte[] readDescription) {
    RegionSnapshot local;
    try {
      local = snapshotIfClosed(request);
      local = local == null ? snapshotUnderLease(request) : local;
    } catch (RegionErrorException error) {
      return CompletableFuture.failedFuture(error);
    }
    return local != null
        ? CompletableFuture.completedFuture(local)
        : admit(result -> snapshotByIndex(request, readDescription, result));
  }

  /** Opens a snapshot for a stale read if its timestamp is closed. Returns null otherwise. */
  private RegionSnapshot snapshotIfClosed(RegionContext request) {
    long readTs = request.caller().staleTs();
    ClosedTimestamp known = readTs == 0 ? null : closed;
    if (known == null
        || Timestamps.isAfter(readTs, known.timestamp())
        || request.epoch().getVersion() != known.version()
        || peer.view().isEmpty()) {
      return null;
    }
    RequestChecks.address(request, host.storeId(), peer.peerId());
    // This fails unless the snapshot has the request's version.
    RegionSnapshot snapshot = opener.open(request, 0);
    host.meters().onStaleRead();
    return snapshot;
  }

  /** Implements {@link io.arrowraft.server.region.RegionStore#setClosed}. */
  public void setClosed(ClosedTimestamp next) {
    // The caller may have seen the index applied by an earlier replica of the region.
    if (peer.view().filter(view -> view.appliedIndex() >= next.index()).isPresent()) {
      closed = next;
    }
  }

  /** Implements {@link io.arrowraft.server.region.RegionStore#leadership}. */
  public Optional<Leadership> leadership() {
    RaftGroup<Proposal> current = peer.group();
    long term = current == null ? 0 : current.lease().lastTerm();
    if (term == 0) {
      return Optional.empty();
    }
    LeaderLease lease = current.lease();
    Leadership state = new Leadership(term, lease.commitIndex(), lease.remainingNanos() > 0);
    return lease.lastTerm() == term ? Optional.of(state) : Optional.empty();
  }

  /** Opens a snapshot on the calling thread if the lease is valid. Returns null otherwise. */
  private RegionSnapshot snapshotUnderLease(RegionContext request) {
    RaftGroup<Proposal> current = peer.group();
    if (current == null || request.replicaRead()) {
      return null;
    }
    long term = current.lease().term();
    if (term == 0 || (request.linearizable() && !current.lease().coversCommitted())) {
      return null;
    }
    RequestChecks.address(request, host.storeId(), peer.peerId());
    if (request.term() != 0 && request.term() != term) {
      throw staleTerm(request.term(), term);
    }
    RegionSnapshot snapshot = opener.open(request, term);
    if (current.lease().term() == term) {
      host.meters().onLeaseRead();
      return snapshot;
    }
    // The lease expired between the first check and the snapshot.
    snapshot.close();
    return null;
  }

  /** Implements {@link io.arrowraft.server.region.RegionStore#leaderSnapshot}. */
  public Optional<LeaderSnapshot> leaderSnapshot(RegionContext request) {
    RaftGroup<Proposal> current = peer.group();
    long term = current == null ? 0 : current.lease().lastTerm();
    if (term == 0) {
      return Optional.empty();
    }
    RegionSnapshot snapshot = opener.open(request, term);
    boolean isLeased = current.lease().remainingNanos() > 0;
    if (current.lease().lastTerm() != term) {
      snapshot.close();
      return Optional.empty();
    }
    return Optional.of(new LeaderSnapshot(snapshot, isLeased));
  }

  public CompletableFuture<Long> readIndex(RegionContext request) {
    return admit(
        result -> {
          check(request);
          RequestChecks.version(request, peer.region(), host.directory());
          queueRead(request, NO_READ_DESCRIPTION, result);
        });
  }

  public CompletableFuture<Void> write(
      RegionContext request, long term, List<WriteBatch.Operation> mutations) {
    peer.traffic().load().onWrite(mutations);
    RegionCommand command = CommandCodec.dataCommand(request.epoch(), mutations);
    byte[] encoded = VersionedProto.encode(command);
    return this.<EntryOutcome>admit(
            result -> {
              check(request);
              RequestChecks.version(request, peer.region(), host.directory());
              propose(request, command, encoded, term, result);
            })
        .thenApply(outcome -> null);
  }

  public CompletableFuture<Void> collect(RegionContext request, long term, CollectStep step) {
    byte[] command = CommandCodec.collect(request.epoch(), step);
    return this.<EntryOutcome>admit(
            result -> {
              check(request);
              RequestChecks.version(request, peer.region(), host.directory());
              if (step.viewIndex() < ingests.lastIndex()) {
                // Reject GC removals that were computed before an ingest, because they may remove a
                // delete record that hides an ingested version.
                throw RegionErrors.staleCommand(
                    "files were ingested at entry " + ingests.lastIndex() + "; rescan the region");
              }
              // Raise the safe point now, so that no older version can be ingested after this
              // entry.
              host.safePoint().raise(step.safePoint());
              propose(request, command, term, result);
            })
        .thenApply(outcome -> null);
  }

  /**
   * Proposes the ingestion of staged files, rejecting versions at or below the GC safe point.
   * {@link #collect} raises the safe point at propose time and this method checks it at propose
   * time, so no ingest entry can follow a GC entry whose safe point covers the ingested versions.
   */
  public CompletableFuture<Void> ingest(RegionContext request, List<StagedFile> files) {
    byte[] command = CommandCodec.ingest(request.epoch(), files);
    return this.<EntryOutcome>admit(
            result -> {
              check(request);
              requireEpoch(request.epoch());
              RequestChecks.files(files, peer.region(), host.directory());
              if (files.isEmpty()) {
                // The caller passes no files when it found that the region did not match the
                // request. The region matches now, so the client must retry.
                throw RegionErrors.staleCommand(
                    "region " + regionId + " has changed; retry the request");
              }
              ingests.requireUnused(files);
              if (isImportable(files, result)) {
                ingests.proposed(propose(request, command, 0, result), files);
              }
            })
        .thenApply(outcome -> null);
  }

  private boolean isImportable(List<StagedFile> files, CompletableFuture<EntryOutcome> result) {
    long safePoint = host.safePoint().timestamp();
    try {
      for (StagedFile file : files) {
        if (file.getCommitTimestamp() != 0) {
          SafePointPassedException.requireImportable(file.getCommitTimestamp(), safePoint);
        }
      }
      return true;
    } catch (SafePointPassedException passed) {
      result.completeExceptionally(passed);
      return false;
    }
  }

  /**
   * Starts a leader transfer or a merge, once the state that only this leader has is replicated.
   * Must be called on the region's event loop.
   *
   * @param handover runs on that loop; at once, if there is no such state
   * @return its result; fails if the replica has stopped in the meantime
   */
  public <T> CompletableFuture<T> handOver(Supplier<T> handover) {
    CompletableFuture<Void> replicated = host.observers().beforeHandover(peer.region());
    if (replicated.isDone()) {
      return CompletableFuture.completedFuture(handover.get());
    }
    CompletableFuture<T> result = new CompletableFuture<>();
    replicated.whenComplete(
        (done, failure) -> {
          if (failure != null) {
            LOG.atWarn()
                .addKeyValue("region", regionId)
                .addKeyValue("reason", Async.cause(failure).getMessage())
                .log("Handing over a region without its in-memory locks");
          }
          execute(started -> started.complete(handover.get()), result);
        });
    return result;
  }

  /** A request step that may reject the request by throwing. */
  public interface Action<T> {
    void run(CompletableFuture<T> result);
  }

  /** Runs a request on the region's event loop, or rejects it if too many are in flight. */
  public <T> CompletableFuture<T> admit(Action<T> action) {
    CompletableFuture<T> result = new CompletableFuture<>();
    if (inFlight.incrementAndGet() > host.config().requestsPerRegionMax()) {
      inFlight.decrementAndGet();
      host.meters().onBusy();
      result.completeExceptionally(
          RegionErrors.serverIsBusy(
              BusyCause.QUEUE_FULL, "too many requests to region " + regionId));
      return result;
    }
    result.whenComplete((value, failure) -> inFlight.decrementAndGet());
    execute(action, result);
    return result;
  }

  /**
   * Runs one step of an admitted request on the region's event loop. If the step throws, {@code
   * result} fails; an unexpected exception also restarts the replica. May be called from any
   * thread.
   */
  public <T> void execute(Action<T> action, CompletableFuture<T> result) {
    peer.loop().execute(() -> run(action, result));
  }

  private <T> void run(Action<T> action, CompletableFuture<T> result) {
    try {
      if (!peer.isServing()) {
        throw RegionErrors.regionNotFound(regionId);
      }
      peer.group().wake();
      action.run(result);
    } catch (RegionErrorException | InvalidCommandException rejection) {
      result.completeExceptionally(rejection);
    } catch (CorruptDataException unreadable) {
      result.completeExceptionally(RegionErrors.regionNotFound(regionId));
      throw unreadable;
    } catch (RuntimeException | StackOverflowError failure) {
      // The step may have proposed an entry. The replica must be closed before the caller releases
      // its latches (correctness rule 51), so the restart is queued first.
      peer.guard(
          () -> {
            throw failure;
          });
      String message = "Region " + regionId + " is restarting after an internal error: " + failure;
      peer.loop()
          .execute(
              () ->
                  result.completeExceptionally(new UndeterminedResultException(regionId, message)));
    }
  }

  // Requests.

  private void snapshotByIndex(
      RegionContext request, byte[] readDescription, CompletableFuture<RegionSnapshot> result) {
    check(request);
    CompletableFuture<Long> index = new CompletableFuture<>();
    queueRead(request, readDescription, index);
    index.whenComplete(
        (confirmed, failure) -> {
          if (failure != null) {
            result.completeExceptionally(failure);
            return;
          }
          try {
            check(request);
            RegionSnapshot snapshot = opener.open(request, peer.group().role().term());
            if (!result.complete(snapshot)) {
              snapshot.close();
            }
          } catch (RegionErrorException | EngineException error) {
            result.completeExceptionally(error);
          }
        });
  }

  private void queueRead(
      RegionContext request, byte[] readDescription, CompletableFuture<Long> index) {
    host.meters().onIndexRead();
    waiting.add(
        request.deadline(),
        index,
        () -> RegionErrors.readIndexNotReady(regionId, "the deadline expired"));
    indexReads.add(readDescription, index);
  }

  /**
   * Proposes a command and completes {@code result} when its entry is applied.
   *
   * @return the entry's index
   */
  public long propose(
      RegionContext request, byte[] command, long term, CompletableFuture<EntryOutcome> result) {
    return propose(request, RegionCommandRules.decode(command), command, term, result);
  }

  private long propose(
      RegionContext request,
      RegionCommand command,
      byte[] encoded,
      long term,
      CompletableFuture<EntryOutcome> result) {
    long bytesMax = host.config().entryBytesMax();
    if (encoded.length > bytesMax) {
      throw RegionErrors.entryTooLarge(regionId, encoded.length, bytesMax);
    }
    if (request.deadline().isExpired(host.environment().time())) {
      throw RegionErrors.staleCommand("the deadline expired before the proposal");
    }
    Proposal proposal = new Proposal(result, request.times());
    request.times().mark(RequestTimes.Stage.PROPOSED);
    ProposalResult proposed = CommandProposals.propose(peer, command, encoded, proposal, term);
    if (proposed instanceof ProposalResult.Rejection refused) {
      throw RequestChecks.errorOf(peer, refused);
    }
    host.meters().onProposal();
    waiting.add(
        request.deadline(),
        result,
        () ->
            new UndeterminedResultException(
                regionId,
                "The outcome of the write to region "
                    + regionId
                    + " is unknown: it was not applied before its deadline"));
    return ((ProposalResult.Accepted) proposed).index();
  }

  /**
   * Completes the proposals of applied entries. May also be called on the apply loop if no entry
   * was rejected. Entries after this replica's removal have no outcome, so their proposals stay
   * pending until the Raft group closes.
   */
  public void completeProposals(
      List<EntryOutcome> outcomes, List<CommittedEntry<Proposal>> committed) {
    RegionErrorException error = null;
    for (int i = 0; i < outcomes.size(); i++) {
      Optional<Proposal> proposal = committed.get(i).proposal();
      if (proposal.isEmpty()) {
        continue;
      }
      EntryOutcome outcome = outcomes.get(i);
      if (outcome.rejection().isPresent()) {
        if (error == null) {
          // The applier's error lists only this region. Add its neighbors so that the client finds
          // all regions split from it.
          error =
              RegionErrors.epochNotMatch(regionId, host.directory().withNeighbours(peer.region()));
        }
        proposal.get().done().completeExceptionally(error);
      } else {
        proposal.get().done().complete(outcome);
      }
    }
  }

  private void check(RegionContext request) {
    RequestChecks.address(request, host.storeId(), peer.peerId());
    requireNotMerging();
    if (!request.replicaRead()) {
      requireLeader();
      if (request.term() != 0 && request.term() != peer.group().role().term()) {
        throw staleTerm(request.term(), peer.group().role().term());
      }
    }
  }

  /** Rejects the request if the region is being merged into another (correctness rule 22). */
  public void requireNotMerging() {
    if (peer.isMerging()) {
      throw RegionErrors.merging(regionId);
    }
  }

  /**
   * Rejects a request that is addressed to another replica or has a different epoch version. Must
   * be called on the region's event loop.
   */
  public void requireAddressed(RegionContext request) {
    RequestChecks.address(request, host.storeId(), peer.peerId());
    RequestChecks.version(request, peer.region(), host.directory());
  }

  /**
   * Rejects a request unless both parts of its epoch match. Must be called on the region's event
   * loop.
   */
  public void requireEpoch(RegionEpoch epoch) {
    RequestChecks.epoch(epoch, peer.region(), host.directory());
  }

  public void requireLeader() {
    if (!peer.isLeader()) {
      throw RegionErrors.notLeader(regionId, peer.peerById(peer.group().role().leaderPeer()));
    }
  }

  private static RegionErrorException staleTerm(long requested, long current) {
    return RegionErrors.staleCommand(
        "the request is for term " + requested + ", but the current term is " + current);
  }

  /** Fails the requests whose deadlines have expired. Must be called on the region's event loop. */
  public void sweep() {
    waiting.sweep(host.environment().time());
  }

  /** Fails all waiting requests. Must be called on the region's event loop. */
  public void close() {
    waiting.close();
  }
}
