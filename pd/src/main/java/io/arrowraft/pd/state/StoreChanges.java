package io.arrowraft.pd.state;

import io.arrowraft.proto.metapb.NodeState;
import io.arrowraft.proto.metapb.Store;
import io.arrowraft.proto.metapb.StoreLabel;
import io.arrowraft.proto.metapb.StoreState;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Validates and applies changes to store records. */
final class StoreChanges {
  private StoreChanges() {}

  static Applied change(Map<Long, Store> stores, PdCommand.ChangeStore c) {
    Store known = stores.get(c.id());
    if (known == null) {
      return rejected("Store " + Long.toUnsignedString(c.id()) + " does not exist.");
    }
    Store.Builder changed = known.toBuilder();
    if (c.state().isPresent()) {
      StoreState next = c.state().get();
      if (known.getState() == StoreState.Tombstone && next != StoreState.Tombstone) {
        return rejected(
            "Store "
                + Long.toUnsignedString(c.id())
                + " is a tombstone and cannot change its state. Start it as a new store with an"
                + " empty data directory.");
      }
      if (next == StoreState.Up && known.getPhysicallyDestroyed()) {
        return rejected(
            "Store "
                + Long.toUnsignedString(c.id())
                + " was marked as physically destroyed and cannot be set to Up again.");
      }
      changed
          .setState(next)
          .setNodeState(nodeState(next, known))
          .setPhysicallyDestroyed(known.getPhysicallyDestroyed() || c.destroyed());
    }
    c.labels().ifPresent(labels -> changed.clearLabels().addAllLabels(labels));
    stores.put(c.id(), changed.build());
    return new Applied(new PdResult.Done(), List.of(StateRecords.put(changed.build())));
  }

  static Applied raiseDataVersion(Map<Long, Store> stores, PdCommand.RaiseDataVersion c) {
    Store known = stores.get(c.id());
    if (known == null || known.getDataVersion() >= c.version()) {
      return new Applied(new PdResult.Done(), List.of());
    }
    Store raised = known.toBuilder().setDataVersion(c.version()).build();
    stores.put(c.id(), raised);
    return new Applied(new PdResult.Done(), List.of(StateRecords.put(raised)));
  }

  static Applied forget(Map<Long, Store> stores, long id) {
    Store known = stores.get(id);
    if (known == null) {
      return new Applied(new PdResult.Done(), List.of());
    }
    if (known.getState() != StoreState.Tombstone) {
      return rejected(
          "Store "
              + Long.toUnsignedString(id)
              + " is not a tombstone. Only the records of tombstone stores can be deleted.");
    }
    stores.remove(id);
    return new Applied(new PdResult.Done(), List.of(StateRecords.deleteStore(id)));
  }

  /**
   * Merges the metadata of a re-registering store into its existing record. The store cannot change
   * its own lifecycle state, and labels that it omits keep their current values.
   */
  static Store mergeRegistration(Store known, Store reported) {
    Map<String, StoreLabel> labels = new TreeMap<>();
    known.getLabelsList().forEach(label -> labels.put(key(label), label));
    reported.getLabelsList().forEach(label -> labels.put(key(label), label));
    return reported.toBuilder()
        .setState(known.getState())
        .setNodeState(known.getNodeState())
        .setPhysicallyDestroyed(known.getPhysicallyDestroyed())
        .setDataVersion(known.getDataVersion())
        .clearLabels()
        .addAllLabels(labels.values())
        .build();
  }

  private static String key(StoreLabel label) {
    return label.getKey().toLowerCase(Locale.ROOT);
  }

  private static NodeState nodeState(StoreState state, Store known) {
    return switch (state) {
      case Offline -> NodeState.Removing;
      case Tombstone -> NodeState.Removed;
      default ->
          known.getNodeState() == NodeState.Removing ? NodeState.Serving : known.getNodeState();
    };
  }

  private static Applied rejected(String reason) {
    return new Applied(new PdResult.Rejected(reason), List.of());
  }
}
