package io.arrowraft.cli.manual;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.runtime.security.RoleTable;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Generates the RPC matrix of {@code clients/compatibility.md} from the role table, which lists
 * every method that a server registers.
 */
class CompatibilityPageTest {
  private static final String PAGE = "clients/compatibility.md";
  private static final Set<String> REGISTERED = RoleTable.instance().all().keySet();

  /** The prefixes of the method names in each generated section. */
  private static final Map<String, List<String>> SECTIONS =
      Map.of(
          "tikv", List.of("tikvpb.Tikv/"),
          "pd", List.of("pdpb.PD/"),
          "import", List.of("import_sstpb.ImportSST/"),
          "etcd", List.of("etcdserverpb."),
          "other", List.of("keyspacepb.", "meta_storagepb."));

  private static final Support SERVED = new Support("Served", "");
  private static final Support ARROW_PLANS =
      partly("Runs Arrowraft's plans. TiDB's request types (103 to 105) are rejected.");
  private static final Support API_V2 = new Support("Served", "Requires API version 2.");

  private static final Map<String, Support> NOTES =
      Map.ofEntries(
          entry("tikvpb.Tikv/KvGC", not("Stores collect garbage automatically.")),
          entry("tikvpb.Tikv/RawCoprocessor", not("Returns an error: there are no plug-ins.")),
          entry("tikvpb.Tikv/GetStoreSafeTS", partly("Returns the GC safe point.")),
          entry("tikvpb.Tikv/Coprocessor", ARROW_PLANS),
          entry("tikvpb.Tikv/CoprocessorStream", ARROW_PLANS),
          entry("tikvpb.Tikv/BatchCoprocessor", ARROW_PLANS),
          entry("tikvpb.Tikv/BroadcastTxnStatus", partly("The hint is accepted and ignored.")),
          entry("etcdserverpb.Maintenance/Alarm", partly("Lists no alarms and cannot raise one.")),
          entry("etcdserverpb.Maintenance/Defragment", partly("Succeeds and has no effect.")),
          entry("etcdserverpb.Auth/AuthStatus", partly("Reports that authentication is disabled.")),
          entry(
              "etcdserverpb.Auth/Authenticate", not("Returns an error: there are no etcd users.")),
          entry("etcdserverpb.Auth/UserList", partly("Returns an empty list.")),
          entry("etcdserverpb.Auth/RoleList", partly("Returns an empty list.")),
          entry("keyspacepb.Keyspace/LoadKeyspace", API_V2),
          entry("keyspacepb.Keyspace/GetAllKeyspaces", API_V2),
          entry("keyspacepb.Keyspace/WatchKeyspaces", API_V2));

  private record Support(String status, String note) {}

  private static Support partly(String note) {
    return new Support("Partly served", note);
  }

  private static Support not(String note) {
    return new Support("Not served", note);
  }

  @Test
  void matrixListsEveryRegisteredMethod() throws IOException {
    assertThat(REGISTERED).containsAll(NOTES.keySet());
    for (Map.Entry<String, List<String>> section : SECTIONS.entrySet()) {
      List<List<String>> rows = new ArrayList<>();
      for (String method : REGISTERED) {
        if (section.getValue().stream().anyMatch(method::startsWith)) {
          Support support = NOTES.getOrDefault(method, SERVED);
          rows.add(List.of("`" + shortName(method) + "`", support.status(), support.note()));
        }
      }
      assertThat(rows).as(section.getKey()).isNotEmpty();
      Manual.assertGenerated(
          PAGE, section.getKey(), Manual.table(List.of("RPC", "Status", "Notes"), rows));
    }
  }

  @Test
  void methodsListedAsUnimplementedAreNotRegistered() throws IOException {
    String page = Files.readString(Manual.DOCS.resolve(PAGE));
    List<String> listed =
        Pattern.compile("`(\\w+/\\w+)`")
            .matcher(page.substring(page.indexOf("## RPCs that are not implemented")))
            .results()
            .map(method -> method.group(1))
            .toList();

    assertThat(listed)
        .isNotEmpty()
        .doesNotContainAnyElementsOf(
            REGISTERED.stream().map(CompatibilityPageTest::shortName).toList());
  }

  /** Removes the protobuf package from a full method name. */
  private static String shortName(String method) {
    return method.substring(method.lastIndexOf('.') + 1);
  }
}
