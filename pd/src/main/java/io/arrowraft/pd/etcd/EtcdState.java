package io.arrowraft.pd.etcd;

import com.google.protobuf.ByteString;
import io.arrowraft.proto.etcdserverpb.RangeRequest;
import io.arrowraft.proto.etcdserverpb.RangeResponse;
import io.arrowraft.proto.etcdserverpb.ResponseHeader;
import io.arrowraft.proto.etcdserverpb.TxnRequest;
import io.arrowraft.proto.etcdserverpb.TxnResponse;
import io.arrowraft.proto.mvccpb.KeyValue;
import io.arrowraft.proto.pd.EtcdCommand;
import io.arrowraft.proto.pd.EtcdLease;
import io.arrowraft.proto.pd.EtcdRecord;
import io.arrowraft.proto.pd.EtcdRevisions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;

/** Keys with their history, and leases: a pure state machine. */
public final class EtcdState {
  /** An empty store is at revision 1, so that 0 can mean that a key has never been there. */
  private static final long FIRST_REVISION = 1;

  /**
   * What a command came to.
   *
   * @param refusal null: it was carried out
   * @param records to be stored
   */
  public record Outcome(TxnResponse response, Refusal refusal, List<StoredRecord> records) {
    public Outcome {
      records = List.copyOf(records);
    }
  }

  private final LongSupplier safePoint;
  private History history = new History();
  private Leases leases = new Leases();
  private long revision = FIRST_REVISION;
  private long compacted;

  /**
   * @param safePoint of garbage collection, shown under its key
   */
  public EtcdState(LongSupplier safePoint) {
    this.safePoint = safePoint;
  }

  /** Becomes what {@code other} is, which is not used afterwards. */
  public void become(EtcdState other) {
    history = other.history;
    leases = other.leases;
    revision = other.revision;
    compacted = other.compacted;
  }

  private RangeReader reader() {
    return new RangeReader(history, safePoint);
  }

  /** Carries out a command that {@link RequestRules} has let pass. */
  public Outcome apply(EtcdCommand command) {
    return switch (command.getKindCase()) {
      case TXN -> change(command.getTxn());
      case COMPACT -> compact(command.getCompact());
      case GRANT -> grant(command.getGrant());
      case REVOKE -> revoke(command.getRevoke());
      case KIND_NOT_SET -> throw new IllegalStateException("an etcd command has no kind");
    };
  }

  private Outcome change(TxnRequest request) {
    if (!ScanBudget.allows(request, reader())) {
      return refused(Refusal.READS_TOO_MUCH);
    }
    Transaction transaction = new Transaction(this, reader(), request);
    Optional<Refusal> refusal = transaction.refusal();
    if (refusal.isPresent()) {
      return refused(refusal.get());
    }
    Writing writing = new Writing(history, leases, revision + 1);
    TxnResponse response = transaction.run(writing);
    return new Outcome(response, null, written(writing));
  }

  /** Answers a transaction that {@linkplain RequestRules#changesNothing changes nothing}. */
  public TxnResponse read(TxnRequest request) {
    Outcome outcome = change(request);
    if (outcome.refusal() != null) {
      throw outcome.refusal().exception();
    }
    return outcome.response();
  }

  private List<StoredRecord> written(Writing writing) {
    List<StoredRecord> records = new ArrayList<>();
    if (!writing.written().isEmpty()) {
      revision = writing.now();
      writing.written().forEach(version -> records.add(StoredRecord.of(version)));
      records.add(revisions());
    }
    return records;
  }

  private Outcome compact(long to) {
    if (to <= compacted) {
      return refused(Refusal.COMPACTED);
    }
    if (to > revision) {
      return refused(Refusal.FUTURE_REVISION);
    }
    compacted = to;
    List<StoredRecord> records = new ArrayList<>();
    history.compact(to, dropped -> records.add(StoredRecord.of(dropped).deletion()));
    records.add(revisions());
    return done(records);
  }

  private Outcome grant(EtcdLease lease) {
    if (hasLease(lease.getId())) {
      return refused(Refusal.LEASE_EXISTS);
    }
    leases.put(lease);
    return done(List.of(StoredRecord.of(lease)));
  }

  private Outcome revoke(long id) {
    EtcdLease lease = leases.get(id);
    if (lease == null) {
      return refused(Refusal.LEASE_NOT_FOUND);
    }
    Writing writing = new Writing(history, leases, revision + 1);
    for (ByteString key : List.copyOf(leases.keys(id))) {
      writing.delete(history.at(key, History.NEWEST));
    }
    leases.remove(id);
    List<StoredRecord> records = written(writing);
    records.add(StoredRecord.of(lease).deletion());
    return done(records);
  }

  private Outcome done(List<StoredRecord> records) {
    return new Outcome(
        TxnResponse.newBuilder()
            .setHeader(ResponseHeader.newBuilder().setRevision(revision))
            .build(),
        null,
        records);
  }

  private static Outcome refused(Refusal refusal) {
    return new Outcome(null, refusal, List.of());
  }

  private StoredRecord revisions() {
    return StoredRecord.of(
        EtcdRevisions.newBuilder().setCurrent(revision).setCompacted(compacted).build());
  }

  /** Takes one stored record, at start; the order does not matter. */
  public void load(EtcdRecord record) {
    switch (record.getKindCase()) {
      case VERSION -> {
        var v = record.getVersion();
        Version version = new Version(v.getPair(), v.getDeleted(), v.getOrder());
        Version before = history.at(version.key(), History.NEWEST);
        history.add(version);
        leases.moved(version.key(), before, history.at(version.key(), History.NEWEST));
      }
      case LEASE -> leases.put(record.getLease());
      case REVISIONS -> {
        revision = record.getRevisions().getCurrent();
        compacted = record.getRevisions().getCompacted();
      }
      case KIND_NOT_SET -> throw new IllegalStateException("a stored record of etcd has no kind");
    }
  }

  /** Every record of the state. */
  public List<StoredRecord> records() {
    List<StoredRecord> records = new ArrayList<>();
    history.forEach(version -> records.add(StoredRecord.of(version)));
    leases.all().forEach(lease -> records.add(StoredRecord.of(lease)));
    if (revision != FIRST_REVISION || compacted != 0) {
      records.add(revisions());
    }
    return records;
  }

  /** Reads; without a header. */
  public RangeResponse.Builder range(RangeRequest request) {
    refusalAt(request.getRevision())
        .ifPresent(
            refusal -> {
              throw refusal.exception();
            });
    return reader().read(request);
  }

  /** Why a revision cannot be read, if so. */
  Optional<Refusal> refusalAt(long asked) {
    if (asked > revision) {
      return Optional.of(Refusal.FUTURE_REVISION);
    }
    return asked > 0 && asked < compacted ? Optional.of(Refusal.COMPACTED) : Optional.empty();
  }

  /**
   * The changes of the first revision that has any, from {@code from} on, in order; empty: there
   * are none yet.
   */
  public List<Version> changesFrom(long from) {
    return history.changesFrom(from);
  }

  /** What a key held before a revision; empty if it was not there, or has been compacted. */
  public Optional<KeyValue> before(Version change) {
    return Optional.ofNullable(history.at(change.key(), change.revision() - 1)).map(Version::pair);
  }

  /** The revision of the last change. */
  public long revision() {
    return revision;
  }

  /** The oldest revision that can still be read; 0: all of them. */
  public long compacted() {
    return compacted;
  }

  public boolean hasLease(long id) {
    return leases.get(id) != null;
  }

  public Optional<EtcdLease> lease(long id) {
    return Optional.ofNullable(leases.get(id));
  }

  /** All leases, by id. */
  public Collection<EtcdLease> leases() {
    return leases.all();
  }

  /** The keys that end with a lease, in order. */
  public Set<ByteString> keys(long lease) {
    return leases.keys(lease);
  }

  /** What all versions take, about. */
  public long bytes() {
    return history.bytes();
  }

  /** What the newest versions take, about. */
  public long liveBytes() {
    return history.liveBytes();
  }

  /** Revisions that a watcher could still be told of. */
  public int revisionsKept() {
    return history.revisions();
  }
}
