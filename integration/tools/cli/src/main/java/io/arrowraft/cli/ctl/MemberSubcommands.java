package io.arrowraft.cli.ctl;

import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Subcommands that manage the members of the placement driver. */
final class MemberSubcommands {
  private MemberSubcommands() {}

  @Command(
      name = "leader",
      mixinStandardHelpOptions = true,
      description = "Show or transfer the leadership of the placement driver.",
      subcommands = {Show.class, Resign.class, Transfer.class})
  static final class Leader implements Callable<Integer> {

    @Mixin private CtlRequests pd;

    @Override
    public Integer call() {
      return show(pd);
    }
  }

  @Command(
      name = "show",
      mixinStandardHelpOptions = true,
      description = "Show the current leader of the placement driver.")
  static final class Show implements Callable<Integer> {

    @Mixin private CtlRequests pd;

    @Override
    public Integer call() {
      return show(pd);
    }
  }

  @Command(
      name = "resign",
      mixinStandardHelpOptions = true,
      description = "Transfer the leadership to any other member.")
  static final class Resign implements Callable<Integer> {

    @Mixin private CtlRequests pd;

    @Override
    public Integer call() {
      return pd.change("POST", "/leader/resign", null);
    }
  }

  @Command(
      name = "transfer",
      mixinStandardHelpOptions = true,
      description = "Transfer the leadership to the named member.")
  static final class Transfer implements Callable<Integer> {
    @Parameters(paramLabel = "NAME", description = "Name of the member, as shown by `ctl member`.")
    private String name;

    @Mixin private CtlRequests pd;

    @Override
    public Integer call() {
      return pd.change("POST", "/leader/transfer/" + CtlRequests.urlEncode(name), null);
    }
  }

  @Command(
      name = "leader-priority",
      mixinStandardHelpOptions = true,
      description =
          "Set the leader priority of a member. Members with a higher priority are preferred as"
              + " leader.")
  static final class Priority implements Callable<Integer> {
    @Parameters(paramLabel = "NAME", description = "Name of the member, as shown by `ctl member`.")
    private String name;

    @Parameters(
        index = "1",
        paramLabel = "PRIORITY",
        description = "Priority as an integer, such as 5. Members initially have priority 0.")
    private int priority;

    @Mixin private CtlRequests pd;

    @Override
    public Integer call() {
      return pd.change(
          "POST",
          "/members/name/" + CtlRequests.urlEncode(name),
          "{\"leader-priority\":" + priority + "}");
    }
  }

  @Command(
      name = "delete",
      mixinStandardHelpOptions = true,
      description = "Permanently remove a member from the placement driver.")
  static final class Delete implements Callable<Integer> {
    @Parameters(paramLabel = "NAME", description = "Name of the member, as shown by `ctl member`.")
    private String name;

    @Mixin private CtlRequests pd;

    @Override
    public Integer call() {
      return pd.change("DELETE", "/members/name/" + CtlRequests.urlEncode(name), null);
    }
  }

  private static int show(CtlRequests pd) {
    return pd.print(
        "/leader",
        "The placement driver currently has no leader.",
        leader ->
            new TextTable("NAME", "ID", "ADDRESS")
                .row(leader.path("name"), leader.path("member_id"), leader.at("/client_urls/0")));
  }
}
