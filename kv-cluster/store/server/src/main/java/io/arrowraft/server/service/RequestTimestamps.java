package io.arrowraft.server.service;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Message;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.proto.kvrpcpb.PessimisticRollbackRequest;
import io.arrowraft.server.txn.MaxTsLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/**
 * Validates the timestamps in a request. Timestamp fields are identified by name: the protocol uses
 * the same field names in all messages, so new messages need no change here. Limits such as {@code
 * max_commit_ts} are not checked, because they may be in the future.
 *
 * <p>Thread-safe. The only mutable state is a cache of the fields of each message type.
 */
final class RequestTimestamps {
  /** Fields in which the maximum timestamp means "latest" or "any". */
  private static final Set<String> READ =
      Set.of("version", "start_ts", "max_version", "caller_start_ts", "current_ts");

  /** Fields whose timestamp is stored or compared with stored timestamps. */
  private static final Set<String> WRITTEN =
      Set.of(
          "start_version",
          "for_update_ts",
          "min_commit_ts",
          "commit_version",
          "commit_ts",
          "lock_ts",
          "txn",
          "status");

  /**
   * The {@code for_update_ts} field of a pessimistic rollback, in which the maximum timestamp
   * selects all locks of the transaction.
   */
  private static final FieldDescriptor ROLLED_BACK_UP_TO =
      PessimisticRollbackRequest.getDescriptor()
          .findFieldByNumber(PessimisticRollbackRequest.FOR_UPDATE_TS_FIELD_NUMBER);

  private final ConcurrentMap<Descriptor, Fields> known = new ConcurrentHashMap<>();
  private final MaxTsLimit limit;

  /**
   * The timestamp fields of a message type.
   *
   * @param own its direct timestamp fields
   * @param nested its message fields that contain timestamps
   */
  private record Fields(List<Role> own, List<FieldDescriptor> nested) {
    boolean isEmpty() {
      return own.isEmpty() && nested.isEmpty();
    }
  }

  private record Role(FieldDescriptor field, boolean maxMeansLatest) {}

  RequestTimestamps(MaxTsLimit limit) {
    this.limit = limit;
  }

  /**
   * Checks that the placement driver could have issued every timestamp in the request.
   *
   * @throws TimestampAheadException for the first timestamp that is too far ahead
   */
  void require(Message request) {
    Fields fields = fields(request.getDescriptorForType());
    for (Role role : fields.own()) {
      long timestamp = (long) request.getField(role.field());
      boolean latest = role.maxMeansLatest() && timestamp == Timestamps.MAX;
      if (timestamp != 0 && !latest && !limit.covers(timestamp)) {
        throw new TimestampAheadException(role.field().getName(), timestamp);
      }
    }
    for (FieldDescriptor field : fields.nested()) {
      if (field.isRepeated()) {
        for (Object each : (List<?>) request.getField(field)) {
          require((Message) each);
        }
      } else if (request.hasField(field)) {
        require((Message) request.getField(field));
      }
    }
  }

  private Fields fields(Descriptor type) {
    Fields found = known.get(type);
    if (found == null) {
      found = find(type);
      known.put(type, found);
    }
    return found;
  }

  private Fields find(Descriptor type) {
    List<Role> own = new ArrayList<>();
    List<FieldDescriptor> nested = new ArrayList<>();
    for (FieldDescriptor field : type.getFields()) {
      String name = field.getName();
      if (field.getJavaType() == JavaType.LONG && !field.isRepeated()) {
        if (READ.contains(name) || WRITTEN.contains(name)) {
          own.add(new Role(field, READ.contains(name) || field.equals(ROLLED_BACK_UP_TO)));
        }
      } else if (field.getJavaType() == JavaType.MESSAGE
          && !field.getMessageType().equals(Context.getDescriptor())
          && !fields(field.getMessageType()).isEmpty()) {
        nested.add(field);
      }
    }
    return new Fields(List.copyOf(own), List.copyOf(nested));
  }
}
