package io.arrowraft.pd.replication;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import io.arrowraft.pd.state.CorruptStateException;
import io.arrowraft.pd.state.PdState;
import io.arrowraft.pd.state.StateWrite;
import io.arrowraft.proto.pd.MemberIdentity;
import io.arrowraft.raft.core.Membership;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.Engine;
import io.arrowraft.storage.engine.EngineIterator;
import io.arrowraft.storage.engine.EngineReader;
import io.arrowraft.storage.engine.EngineSnapshot;
import io.arrowraft.storage.engine.IterateOptions;
import io.arrowraft.storage.engine.WriteBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Persists the state records in an engine, together with their log position, the membership, and
 * this member's identity. All methods block.
 *
 * <p>Key layout: records are stored under the prefix {@code p} or {@code r}. {@code g} holds the
 * active prefix ({@code p} if absent), {@code a} the applied position, {@code c} the membership at
 * that position, and {@code i} the identity. Values start with a version byte. An incoming snapshot
 * is staged in chunks under the inactive prefix and activated by updating {@code g}.
 */
public final class StateRecordStore {
  private static final ColumnFamily FAMILY = ColumnFamily.DEFAULT;
  private static final byte[] SLOT_KEY = {'g'};
  private static final byte[] APPLIED_KEY = {'a'};
  private static final byte[] MEMBERSHIP_KEY = {'c'};
  private static final byte[] IDENTITY_KEY = {'i'};
  private static final byte VERSION = 1;

  /** A position in the Raft log. */
  public record Position(long index, long term) {}

  /** The applied log position and the Raft membership that correspond to the stored records. */
  public record Mark(Position position, Membership membership) {}

  /**
   * One of the two key prefixes that can hold a complete state. The slot determines only the first
   * byte of a record's key.
   */
  private enum Slot {
    FIRST('p'),
    SECOND('r');

    private final byte letter;

    Slot(char letter) {
      this.letter = (byte) letter;
    }

    byte[] start() {
      return new byte[] {letter};
    }

    byte[] end() {
      return new byte[] {(byte) (letter + 1)};
    }

    Slot other() {
      return this == FIRST ? SECOND : FIRST;
    }

    byte[] keyOf(ByteString record) {
      byte[] key = record.toByteArray();
      key[0] = letter;
      return key;
    }
  }

  private final Engine engine;

  /**
   * The key prefix under which the current records are stored. Changed only by {@link #install}.
   */
  private volatile Slot slot;

  StateRecordStore(Engine engine) {
    this.engine = engine;
  }

  private Slot slot() {
    Slot known = slot;
    if (known == null) {
      known = slot(engine);
      slot = known;
    }
    return known;
  }

  private static Slot slot(EngineReader reader) {
    byte[] value = reader.get(FAMILY, SLOT_KEY);
    if (value == null) {
      return Slot.FIRST;
    }
    for (Slot each : Slot.values()) {
      if (value.length == 2 && value[0] == VERSION && value[1] == each.letter) {
        return each;
      }
    }
    throw new CorruptStateException(
        "The active slot record has an unexpected length ("
            + value.length
            + " bytes) or an unknown version");
  }

  /** Returns this member's persisted identity, or empty for a new data directory. */
  Optional<MemberIdentity> identity() {
    byte[] value = engine.get(FAMILY, IDENTITY_KEY);
    return value == null
        ? Optional.empty()
        : Optional.of(decode(value, MemberIdentity.parser(), "The member identity"));
  }

  /** Returns the applied log position, or empty before the first write. */
  Optional<Position> applied() {
    return applied(engine);
  }

  private static Optional<Position> applied(EngineReader reader) {
    byte[] value = reader.get(FAMILY, APPLIED_KEY);
    if (value == null) {
      return Optional.empty();
    }
    if (value.length != 17 || value[0] != VERSION) {
      throw new CorruptStateException(
          "The applied position has an unexpected length ("
              + value.length
              + " bytes) or an unknown version");
    }
    ByteBuffer fields = ByteBuffer.wrap(value, 1, 16);
    return Optional.of(new Position(fields.getLong(), fields.getLong()));
  }

  /** Returns the membership at the applied position, or empty if none has been stored. */
  Optional<Membership> membership() {
    return membership(engine);
  }

  private static Optional<Membership> membership(EngineReader reader) {
    byte[] value = reader.get(FAMILY, MEMBERSHIP_KEY);
    if (value == null) {
      return Optional.empty();
    }
    io.arrowraft.proto.raft.Membership m =
        decode(value, io.arrowraft.proto.raft.Membership.parser(), "The membership");
    return Optional.of(
        new Membership(
            new TreeSet<>(m.getVotersList()),
            new TreeSet<>(m.getOutgoingList()),
            new TreeSet<>(m.getLearnersList()),
            new TreeSet<>(m.getLearnersNextList()),
            m.getAutoLeave()));
  }

  /** Returns all live records. */
  List<StateWrite> records() {
    List<StateWrite> records = new ArrayList<>();
    try (EngineIterator iterator = iterator(engine)) {
      for (boolean found = iterator.seekToFirst(); found; found = iterator.next()) {
        records.add(record(iterator));
      }
    }
    return records;
  }

  /** Builds the in-memory state from the live records. */
  private PdState state() {
    PdState state = new PdState();
    try (EngineIterator iterator = iterator(engine)) {
      for (boolean found = iterator.seekToFirst(); found; found = iterator.next()) {
        StateWrite record = record(iterator);
        state.load(record.key(), record.value());
      }
    }
    return state;
  }

  /** Returns an iterator over the live records in key order. The caller must close it. */
  static EngineIterator iterator(EngineReader reader) {
    Slot slot = slot(reader);
    return reader.iterator(FAMILY, IterateOptions.range(slot.start(), slot.end()));
  }

  /**
   * Returns the iterator's current record, with its key in the slot-independent form used by {@link
   * StateWrite}.
   */
  static StateWrite record(EngineIterator at) {
    return new StateWrite(
        UnsafeByteOperations.unsafeWrap(
            Slot.FIRST.keyOf(UnsafeByteOperations.unsafeWrap(at.key()))),
        UnsafeByteOperations.unsafeWrap(at.value()));
  }

  /** Takes a consistent engine snapshot. The caller must close it. */
  EngineSnapshot snapshot() {
    return engine.snapshot();
  }

  /**
   * Returns the log position and membership of a snapshot, or empty if either has not been stored
   * yet.
   */
  public static Optional<Mark> mark(EngineReader snapshot) {
    Optional<Position> position = applied(snapshot);
    Optional<Membership> membership = membership(snapshot);
    return position.isPresent() && membership.isPresent()
        ? Optional.of(new Mark(position.get(), membership.get()))
        : Optional.empty();
  }

  /** Durably stores this member's identity and initial records. */
  void begin(MemberIdentity identity, List<StateWrite> records, Optional<Mark> mark) {
    WriteBatch batch = new WriteBatch();
    batch.put(FAMILY, IDENTITY_KEY, encode(identity));
    add(records, slot(), batch);
    mark.ifPresent(m -> add(m, batch));
    engine.write(batch, true);
  }

  /** Atomically stores the changes up to {@code mark}. They become durable with the next sync. */
  void save(List<StateWrite> writes, Mark mark) {
    WriteBatch batch = new WriteBatch();
    add(writes, slot(), batch);
    add(mark, batch);
    engine.write(batch, false);
  }

  /** Deletes all staged records. */
  void dropStaged() {
    Slot staging = slot().other();
    WriteBatch batch = new WriteBatch();
    batch.deleteRange(FAMILY, staging.start(), staging.end());
    engine.write(batch, false);
  }

  /**
   * Writes records of an incoming snapshot under the inactive key prefix, leaving the current
   * records untouched.
   */
  void stage(List<StateWrite> records) {
    WriteBatch batch = new WriteBatch();
    add(records, slot().other(), batch);
    engine.write(batch, false);
  }

  /**
   * Atomically and durably replaces the live records with the staged ones.
   *
   * @return the state built from the new records
   */
  PdState install(Mark mark) {
    Slot staged = slot().other();
    WriteBatch batch = new WriteBatch();
    batch.put(FAMILY, SLOT_KEY, new byte[] {VERSION, staged.letter});
    add(mark, batch);
    // The synced write also makes the previously staged snapshot chunks durable.
    engine.write(batch, true);
    slot = staged;
    dropStaged();
    return state();
  }

  /** Makes everything saved so far durable. */
  void sync() {
    engine.sync();
  }

  private static void add(List<StateWrite> writes, Slot slot, WriteBatch batch) {
    for (StateWrite write : writes) {
      byte[] key = slot.keyOf(write.key());
      ByteString value = write.value();
      if (value == null) {
        batch.delete(FAMILY, key);
      } else {
        batch.put(FAMILY, key, value.toByteArray());
      }
    }
  }

  private static void add(Mark mark, WriteBatch batch) {
    batch.put(
        FAMILY,
        APPLIED_KEY,
        ByteBuffer.allocate(17)
            .put(VERSION)
            .putLong(mark.position().index())
            .putLong(mark.position().term())
            .array());
    Membership m = mark.membership();
    batch.put(
        FAMILY,
        MEMBERSHIP_KEY,
        encode(
            io.arrowraft.proto.raft.Membership.newBuilder()
                .addAllVoters(m.voters())
                .addAllOutgoing(m.outgoing())
                .addAllLearners(m.learners())
                .addAllLearnersNext(m.learnersNext())
                .setAutoLeave(m.autoLeave())
                .build()));
  }

  private static byte[] encode(MessageLite message) {
    return ByteBuffer.allocate(1 + message.getSerializedSize())
        .put(VERSION)
        .put(message.toByteArray())
        .array();
  }

  private static <M> M decode(byte[] value, Parser<M> parser, String what) {
    if (value.length == 0 || value[0] != VERSION) {
      throw new CorruptStateException(what + " has an unknown version");
    }
    try {
      return parser.parseFrom(value, 1, value.length - 1);
    } catch (InvalidProtocolBufferException e) {
      throw new CorruptStateException(what + " cannot be parsed: " + e.getMessage());
    }
  }
}
