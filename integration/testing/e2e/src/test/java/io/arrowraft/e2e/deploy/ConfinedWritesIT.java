package io.arrowraft.e2e.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.e2e.NamedCertificate;
import io.arrowraft.runtime.threads.OpenResources;
import io.arrowraft.testkit.FreePorts;
import io.arrowraft.testkit.Prerequisites;
import io.arrowraft.testkit.Program;
import io.arrowraft.testkit.RunningProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Traces the system calls of servers, from their launcher to a crash of their JVM, and checks that
 * they write only to their data directories and to the cache of the class archive.
 */
@Tag("nightly")
class ConfinedWritesIT {
  private static final Pattern WRITING =
      Pattern.compile(
          "\\d+ +(open\\w*\\(.*O_(WRONLY|RDWR|CREAT)|(creat|mkdir|mknod|rename|link|symlink|truncate)\\w*\\().*");
  private static final Pattern PATH = Pattern.compile("\"([^\"]*)\"");
  private static final Pattern NOT_A_FILE = Pattern.compile("/dev/(null|tty)|/proc/self/.*");

  @TempDir private Path directory;
  private NamedCertificate tls;

  @Test
  void serversWriteOnlyToTheirDirectories() throws IOException {
    tls = NamedCertificate.create(directory.resolve("tls"), "localhost");
    int[] ports = FreePorts.consecutive(6);
    String pd = " --pd=localhost:" + ports[0];
    String store =
        "store run --advertise-host=localhost --set=memory-usage-limit=1GiB --address=127.0.0.1:%d --status-address=127.0.0.1:%d";
    String sql = "sql-server --port=%d --flight-port=%d --status-port=%d";
    Files.createDirectories(cache().resolve("arrowraft"));
    Path stale = Files.createDirectories(data("sql").resolve("ARROWRAFT.scratch/blockmgr-0/00"));

    try (OpenResources opened = new OpenResources()) {
      List<RunningProgram> servers = new ArrayList<>();
      servers.add(
          opened
              .add(start("pd", "pd --replicas=1 --advertise-host=localhost --port=" + ports[0]))
              .awaitReady());
      servers.add(
          opened.add(start("store", store.formatted(ports[1], ports[2]) + pd)).awaitReady());
      servers.add(
          opened.add(start("sql", sql.formatted(ports[3], ports[4], ports[5]) + pd)).awaitReady());
      assertThat(stale).doesNotExist();
      Program.of(Tarball.home().resolve("arrowraft"))
          .in(directory)
          .run(
              "sql",
              "--port=" + ports[4],
              "-e",
              """
          CREATE DATABASE d;
          CREATE TABLE d.t (id BIGINT PRIMARY KEY, v BIGINT);
          INSERT INTO d.t SELECT id, id % 7 FROM range(20000);
          CREATE INDEX by_v ON d.t (v);
          SELECT sum(v) FROM d.t;
          SET arrowraft_route = 'spark';
          SELECT v, count(DISTINCT id) FROM d.t GROUP BY v ORDER BY v;
          """)
          .success();
      for (RunningProgram server : List.of(servers.get(2), servers.get(1), servers.get(0))) {
        long jvm = server.handle().children().findFirst().orElseThrow().pid();
        RunningProgram.signal("SEGV", jvm);
        assertThat(server.awaitExit().failure()).contains("A fatal error has been detected");
      }
    }

    for (String name : List.of("pd", "store", "sql")) {
      Set<String> written = written(name);
      assertThat(written)
          .filteredOn(path -> !NOT_A_FILE.matcher(path).matches())
          .filteredOn(
              path -> !Path.of(path).startsWith(data(name)) && !Path.of(path).startsWith(cache()))
          .as("paths outside the directories of %s", name)
          .isEmpty();
      assertThat(written)
          .anyMatch(path -> path.contains("/hs_err_pid"))
          .anyMatch(path -> path.contains(name.equals("sql") ? "/shuffle_" : "/librocksdbjni"));
    }
  }

  private Path data(String name) {
    return directory.resolve("data of " + name);
  }

  private Path cache() {
    return directory.resolve("cache");
  }

  private RunningProgram start(String name, String arguments) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Prerequisites.executable("strace").toString(),
                "-fz",
                "--seccomp-bpf",
                "--trace=%file"));
    command.addAll(List.of("-o", name + ".trace", Tarball.home().resolve("arrowraft").toString()));
    command.addAll(List.of(arguments.split(" ")));
    command.addAll(List.of("--data=" + data(name), "--log-format=text"));
    command.addAll(tls.options());
    Map<String, String> environment =
        Map.of(
            "XDG_CACHE_HOME",
            cache().toString(),
            "ARROWRAFT_JAVA_OPTIONS",
            "-XX:TieredStopAtLevel=1");
    return Program.of(command).in(directory).withEnvironment(environment).start();
  }

  /** Returns the paths that a server has created or opened for writing. */
  private Set<String> written(String name) throws IOException {
    Set<String> paths = new TreeSet<>();
    for (String call : Files.readAllLines(directory.resolve(name + ".trace"))) {
      if (WRITING.matcher(call).matches()) {
        PATH.matcher(call).results().forEach(path -> paths.add(path.group(1)));
      }
    }
    return paths;
  }
}
