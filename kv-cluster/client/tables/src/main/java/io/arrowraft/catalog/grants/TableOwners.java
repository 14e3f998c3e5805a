package io.arrowraft.catalog.grants;

import io.arrowraft.catalog.proto.CatalogProtos;
import io.arrowraft.catalog.record.CatalogRecords;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.catalog.record.SchemaRecords;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.keyvalue.CommittedChange;
import io.arrowraft.table.TableName;
import io.arrowraft.table.codec.ConstraintCodec;
import io.arrowraft.table.row.TableKeys;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The name to which each table id belongs. Immutable.
 *
 * @param names the latest name of each id that was published, even if the table is gone
 * @param reservations the ids that stores have reserved above the GC safe point. A staging table
 *     holds back the safe point, so its reservation lasts as long as it is needed
 * @param retired when each id that no table uses anymore was dropped or replaced
 */
record TableOwners(
    Map<Long, TableName> names, Map<Long, Reservation> reservations, Map<Long, Timestamp> retired) {
  static final TableOwners NONE = new TableOwners(Map.of(), Map.of(), Map.of());

  private static final Logger LOG = LoggerFactory.getLogger(TableOwners.class);

  /** An id that was allocated for a user. */
  record Reservation(long tableId, TableName name, String user) {
    Bytes encode() {
      return CatalogRecords.encode(
          CatalogProtos.NamedTableId.newBuilder()
              .setTableId(tableId)
              .setName(ConstraintCodec.toProto(name))
              .setUser(user)
              .build());
    }

    static Reservation decode(Bytes stored) {
      return CatalogRecords.decode(
          "a table id reservation",
          stored,
          CatalogProtos.NamedTableId.parser(),
          in ->
              new Reservation(
                  in.getTableId(), ConstraintCodec.fromProto(in.getName()), in.getUser()));
    }
  }

  /** Returns the reservation of an id that has not been published. */
  Optional<Reservation> staged(long tableId) {
    return names.containsKey(tableId)
        ? Optional.empty()
        : Optional.ofNullable(reservations.get(tableId));
  }

  /** Returns the reservation of the unpublished table that contains a range of encoded keys. */
  Optional<Reservation> stagedAround(KeyRange range) {
    return reservations.keySet().stream()
        .filter(
            id -> {
              KeyRange table = Memcomparable.encode(KeyRange.prefix(TableKeys.tablePrefix(id)));
              return range.intersection(table).equals(Optional.of(range));
            })
        .findAny()
        .flatMap(this::staged);
  }

  /** Returns the name under which an id was published, or else the name that it is reserved for. */
  Optional<TableName> name(long tableId) {
    return Optional.ofNullable(names.get(tableId)).or(() -> staged(tableId).map(Reservation::name));
  }

  /** Returns whether an id was reserved for a name, and has never had another. */
  boolean isReservedFor(long tableId, TableName name) {
    Reservation reservation = reservations.get(tableId);
    return reservation != null
        && reservation.name().equals(name)
        && names.getOrDefault(tableId, name).equals(name);
  }

  /** Returns whether one of the changes of a table's record published a reserved id. */
  static boolean publishes(List<CommittedChange> changes, Reservation reservation) {
    return changes.stream()
        .flatMap(change -> Stream.concat(change.previous().stream(), change.value().stream()))
        .anyMatch(record -> idOf(reservation.name(), record) == reservation.tableId());
  }

  /** Returns the owners after the publication of a reserved id. */
  TableOwners published(Reservation reservation) {
    Map<Long, TableName> newNames = new HashMap<>(names);
    newNames.put(reservation.tableId(), reservation.name());
    return new TableOwners(newNames, reservations, retired);
  }

  /** Returns the owners after changes of table records and of the reservation key. */
  TableOwners after(List<CommittedChange> changes) {
    if (changes.isEmpty()) {
      return this;
    }
    Map<Long, TableName> newNames = new HashMap<>(names);
    Map<Long, Reservation> newReservations = new HashMap<>(reservations);
    Map<Long, Timestamp> newRetired = new HashMap<>(retired);
    Map<Long, Timestamp> written = new HashMap<>();
    List<CommittedChange> inOrder = new ArrayList<>(changes);
    inOrder.sort(Comparator.comparing(CommittedChange::commit));
    for (CommittedChange change : inOrder) {
      try {
        if (change.key().equals(MetaKeys.tableIdReservations())) {
          change
              .value()
              .map(Reservation::decode)
              .ifPresent(reserved -> newReservations.put(reserved.tableId(), reserved));
        } else {
          TableName name = MetaKeys.tableOf(change.key());
          if (change.previous().isPresent()) {
            long id = idOf(name, change.previous().get());
            newNames.putIfAbsent(id, name);
            newRetired.put(id, change.commit());
          }
          if (change.value().isPresent()) {
            long id = idOf(name, change.value().get());
            newNames.put(id, name);
            written.put(id, change.commit());
          }
        }
      } catch (InvalidRequestException unreadable) {
        LOG.warn("Grants on a table do not apply, because its record is unreadable", unreadable);
      }
    }
    // Altering or renaming a table replaces its record by another with the same id.
    written.forEach(
        (id, at) ->
            newRetired.computeIfPresent(id, (any, end) -> end.compareTo(at) > 0 ? end : null));
    return new TableOwners(newNames, newReservations, newRetired);
  }

  private static long idOf(TableName name, Bytes record) {
    return SchemaRecords.decode(name, record).tableId();
  }
}
