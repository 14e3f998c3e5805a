package io.arrowraft.cli.ctl;

import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Subcommands of {@code ctl region} that list unhealthy, top or adjacent regions. */
final class RegionSubcommands {
  private RegionSubcommands() {}

  @Command(
      name = "check",
      mixinStandardHelpOptions = true,
      description = "List the regions that are in a given abnormal state.")
  static final class Check implements Callable<Integer> {
    @Parameters(
        paramLabel = "WHAT",
        description = {
          "State to look for: miss-peer, extra-peer, down-peer, pending-peer, learner-peer,",
          "offline-peer, empty-region, no-leader or joint-state."
        })
    private String what;

    @Mixin private CtlRequests pd;

    @Override
    public Integer call() {
      return pd.print(
          "/regions/check/" + CtlRequests.urlEncode(what),
          "No regions were found.",
          response -> CtlRegionCommand.table(pd, response.get("regions")));
    }
  }

  @Command(
      name = "top",
      mixinStandardHelpOptions = true,
      description = "List the top regions by size, keys, traffic or epoch.")
  static final class Top implements Callable<Integer> {
    @Parameters(
        paramLabel = "WHAT",
        description = {
          "Sort criterion: size, keys, writeflow or readflow (bytes), writequery or readquery"
              + " (requests),",
          "confver or version (the two parts of the region epoch)."
        })
    private String what;

    @Option(
        names = "--limit",
        defaultValue = "16",
        description = "Maximum number of regions to list (default: ${DEFAULT-VALUE}).")
    private int limit;

    @Mixin private CtlRequests pd;

    @Override
    public Integer call() {
      return pd.print(
          "/regions/" + CtlRequests.urlEncode(what) + "?limit=" + limit,
          "No regions were found.",
          response -> CtlRegionCommand.table(pd, response.get("regions")));
    }
  }

  @Command(
      name = "sibling",
      mixinStandardHelpOptions = true,
      description = "Show the regions that are adjacent to a region in key order.")
  static final class Sibling implements Callable<Integer> {
    @Parameters(paramLabel = "ID", description = "ID of the region.")
    private long id;

    @Mixin private CtlRequests pd;

    @Override
    public Integer call() {
      return pd.print(
          "/regions/sibling/" + id,
          "No regions were found.",
          response -> CtlRegionCommand.table(pd, response.get("regions")));
    }
  }
}
