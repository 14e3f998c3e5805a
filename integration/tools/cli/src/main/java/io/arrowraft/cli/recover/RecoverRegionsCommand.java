package io.arrowraft.cli.recover;

import com.google.protobuf.ByteString;
import io.arrowraft.cli.ctl.TextTable;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.store.RegionPhase;
import io.arrowraft.proto.store.RegionState;
import io.arrowraft.server.main.OfflineStore;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Lists the replicas in the data directory of a stopped store. */
@Command(
    name = "regions",
    mixinStandardHelpOptions = true,
    description = "List the regions in the data directory of a stopped store. Changes nothing.")
final class RecoverRegionsCommand implements Runnable {
  @Option(
      names = "--data",
      required = true,
      paramLabel = "DIR",
      description = "Data directory of the store.")
  private Path data;

  @Option(names = "--all", description = "Also list the tombstones of removed replicas.")
  private boolean all;

  @Spec private CommandSpec spec;

  @Override
  public void run() {
    PrintWriter out = spec.commandLine().getOut();
    TextTable table =
        new TextTable(
            "REGION", "PEER", "STATE", "VERSION", "CONF", "APPLIED", "BYTES", "STORES", "START",
            "END");
    List<String> corruption = new ArrayList<>();
    try (OfflineStore store = OfflineStore.readOnly(data)) {
      out.printf(
          "Store %d of cluster %d%n", store.ident().getStoreId(), store.ident().getClusterId());
      for (OfflineStore.StoredReplica replica : store.replicas()) {
        RegionState state = replica.state();
        Region region = state.getRegion();
        boolean live = state.getPhase() != RegionPhase.TOMBSTONE;
        Optional<String> corrupt = replica.corruption().filter(reason -> live);
        corrupt.ifPresent(
            reason -> corruption.add("Region %d is corrupt: %s".formatted(region.getId(), reason)));
        if (live || all) {
          table.row(
              region.getId(),
              state.getPeerId(),
              corrupt.isPresent() ? "corrupt" : state.getPhase().name().toLowerCase(Locale.ROOT),
              region.getRegionEpoch().getVersion(),
              region.getRegionEpoch().getConfVer(),
              replica.applied().getAppliedIndex(),
              replica.applied().getCounts().getBytes(),
              region.getPeersList().stream()
                  .map(peer -> Long.toString(peer.getStoreId()))
                  .collect(Collectors.joining(",")),
              hex(region.getStartKey()),
              hex(region.getEndKey()));
        }
      }
    }
    table.print(out);
    corruption.forEach(out::println);
    out.flush();
  }

  private static String hex(ByteString key) {
    return HexFormat.of().withUpperCase().formatHex(key.toByteArray());
  }
}
