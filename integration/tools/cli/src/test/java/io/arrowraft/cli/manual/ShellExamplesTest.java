package io.arrowraft.cli.manual;

import static io.arrowraft.testkit.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.arrowraft.cli.Commands;
import io.arrowraft.cli.OneStoreCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/**
 * Checks every command in the {@code sh} blocks of the manual.
 *
 * <ul>
 *   <li>{@code arrowraft}, under any path: the arguments must parse. A {@code ctl} query that has
 *       only flags and {@code --pd} also runs on a test cluster.
 *   <li>{@code curl}: the request goes to the test cluster's placement driver if its port is 2379,
 *       and otherwise to the store's status address. It must return 200.
 *   <li>{@code mvn}: the profiles and module paths must exist.
 *   <li>A script of the repository must be executable.
 *   <li>Any other program must be listed in {@link #EXTERNAL_PROGRAMS}, and is not run.
 * </ul>
 */
class ShellExamplesTest {
  private static final Set<String> EXTERNAL_PROGRAMS =
      Set.of(
          ("cargo cat cd chown cp export git go grep install java journalctl jupyter ln mkdir mv mysql"
                  + " openssl pip pyspark python python3 rm sha256sum spark-shell spark-sql"
                  + " chmod cryptsetup docker helm kubectl mkfs.ext4 mount mysqldump"
                  + " spark-submit start-connect-server.sh systemctl tail tar useradd")
              .split(" "));

  private static final String PD_PORT = "2379";
  private static final Pattern URL = Pattern.compile("(?:https?://)?[\\w.-]+:(\\d+)(/.*)");
  private static final Pattern STATUS_ADDRESS =
      Pattern.compile("\"status_address\": *\"([^\"]+)\"");
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  private static OneStoreCluster cluster;

  @BeforeAll
  static void startCluster(@TempDir Path directory) {
    cluster = new OneStoreCluster(directory).withDashboard();
  }

  @AfterAll
  static void stopCluster() {
    cluster.close();
  }

  @TestFactory
  List<DynamicTest> everyCommandIsValid() {
    List<DynamicTest> tests = new ArrayList<>();
    for (Manual.Block block : Manual.blocks("sh")) {
      for (ShellCommand command : ShellCommand.parse(block.code())) {
        tests.add(dynamicTest(block + " " + command, () -> check(command)));
      }
    }
    assertThat(tests).hasSizeGreaterThan(8);
    return tests;
  }

  @Test
  void splitsScriptsIntoCommandsAsAShellDoes() {
    String script =
        """
        # a comment
        A=1 arrowraft pd \\
          --name 'a # b' > out.txt 2>&1   # another
        cd x && sudo tar -t | grep "y z"
        """;

    assertThat(ShellCommand.parse(script))
        .containsExactly(
            new ShellCommand("arrowraft", List.of("pd", "--name", "a # b")),
            new ShellCommand("cd", List.of("x")),
            new ShellCommand("tar", List.of("-t")),
            new ShellCommand("grep", List.of("y z")));
  }

  private static void check(ShellCommand command) throws Exception {
    String name = Path.of(command.program()).getFileName().toString();
    switch (name) {
      case "arrowraft" -> checkArrowraft(command);
      case "curl" -> checkCurl(command);
      case "mvn" -> checkMaven(command);
      default -> {
        if (!EXTERNAL_PROGRAMS.contains(name)) {
          assertThat(Manual.ROOT.resolve(command.program()))
              .as("%s is neither a known program nor a script of the repository", name)
              .isExecutable();
        }
      }
    }
  }

  private static void checkArrowraft(ShellCommand command) {
    // The launcher script implements this command, and DistIT runs it.
    if (command.arguments().indexOf("dist") == 0) {
      assertThat(command.arguments()).hasSizeLessThanOrEqualTo(2);
      return;
    }
    ParseResult root = Commands.parse(command.arguments().toArray(String[]::new));
    if (root.isUsageHelpRequested() || root.isVersionHelpRequested()) {
      return;
    }
    assertThat(root.hasSubcommand()).as("has a subcommand").isTrue();
    ParseResult top = root.subcommand();
    if (top.commandSpec().name().equals("ctl") && top.hasSubcommand()) {
      ParseResult query = top.subcommand();
      if (!query.hasSubcommand()
          && query.matchedArgs().stream().allMatch(ShellExamplesTest::appliesToAnyCluster)) {
        Stream<String> flags =
            query.matchedOptions().stream()
                .map(OptionSpec::longestName)
                .filter(option -> !option.equals("--pd"));
        Stream<String> words =
            Stream.of("ctl", query.commandSpec().name(), "--pd=" + cluster.pdAddress());
        Commands.run(0, Stream.concat(words, flags).toArray(String[]::new));
      }
    }
  }

  private static boolean appliesToAnyCluster(ArgSpec argument) {
    return argument instanceof OptionSpec option
        && (option.typeInfo().isBoolean() || option.longestName().equals("--pd"));
  }

  private static void checkCurl(ShellCommand command) throws Exception {
    Matcher url =
        command.arguments().stream()
            .map(URL::matcher)
            .filter(Matcher::matches)
            .findFirst()
            .orElseThrow(() -> new AssertionError("no URL with a port in: " + command));
    String address = cluster.pdAddress();
    if (!url.group(1).equals(PD_PORT)) {
      Matcher store = STATUS_ADDRESS.matcher(send("GET", address + "/pd/api/v1/stores", "").body());
      assertThat(store.find()).isTrue();
      address = store.group(1);
    }
    String body = command.option("-d", "");
    String method = command.option("-X", body.isEmpty() ? "GET" : "POST");

    String target = address + url.group(2);
    // A store reports that it is not ready until its replicas have caught up.
    HttpResponse<String> response =
        await(target, Duration.ofSeconds(30))
            .pollInterval(Duration.ofMillis(50))
            .until(() -> send(method, target, body), received -> received.statusCode() != 503);

    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
  }

  private static HttpResponse<String> send(String method, String url, String body)
      throws Exception {
    return HTTP.send(
        HttpRequest.newBuilder(URI.create("http://" + url))
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private static void checkMaven(ShellCommand command) throws IOException {
    String pom = Files.readString(Manual.ROOT.resolve("pom.xml"));
    for (String argument : command.arguments()) {
      if (argument.startsWith("-P")) {
        Stream.of(argument.substring(2).split(","))
            .forEach(profile -> assertThat(pom).contains("<id>" + profile + "</id>"));
      }
    }
    Stream.of(command.option("-pl", ".").split(","))
        .forEach(module -> assertThat(Manual.ROOT.resolve(module).resolve("pom.xml")).exists());
  }
}
