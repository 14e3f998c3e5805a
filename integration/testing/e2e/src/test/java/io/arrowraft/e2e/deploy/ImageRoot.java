package io.arrowraft.e2e.deploy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.arrowraft.testkit.Prerequisites;
import io.arrowraft.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Assumptions;

/**
 * Runs the container image without a container engine. It follows the Dockerfile, except that this
 * machine's programs and JDK replace the base image and its packages. A command runs as process 1
 * of its own PID and mount namespaces, with the Dockerfile's user and a read-only root file system
 * without {@code /tmp}. It shares this machine's network, and has no memory limit.
 */
final class ImageRoot {
  private static final String CREATE =
      """
      mkdir -p etc dev proc var/lib opt/arrowraft ".$1" run/secrets run/arrowraft/tls run/arrowraft/root run/arrowraft/sql-tls
      for each in usr bin sbin lib lib64; do
        if [ -L /$each ]; then cp -P /$each $each; else mkdir -p $each; fi
      done
      for each in /etc/alternatives /etc/java* /etc/ld.so.cache; do [ ! -e $each ] || cp -a $each etc; done
      echo 'hosts: files' >etc/nsswitch.conf
      echo '127.0.0.1 localhost' >etc/hosts
      echo 'root:x:0:0::/:/bin/sh' >etc/passwd
      chmod -R a+rX .
      """;

  /**
   * Takes a user, a host name, a directory, pairs of mount source and target, --, and a command.
   */
  private static final String ENTER =
      """
      root=$PWD user=$1 host=$2 directory=$3
      shift 3
      hostname "$host"
      mount --bind "$root" "$root"
      for each in /usr /bin /sbin /lib /lib64; do
        [ -L $each ] || [ ! -d $each ] || mount --bind -o ro $each "$root$each"
      done
      mount --rbind /dev "$root/dev"
      mount -t proc proc "$root/proc"
      while [ "$1" != -- ]; do
        if [ "$user" = 0:0 ] || [ "$2" = /var/lib/arrowraft ]; then mode=rw; else mode=ro; fi
        mount --bind -o $mode "$1" "$root$2"
        shift 2
      done
      shift
      [ "$user" = 0:0 ] || mount -o remount,bind,ro "$root"
      exec chroot --userspec="$user" "$root" /usr/bin/env -i -C "$directory" "$@"
      """;

  private static final String JAVA_HOME = System.getProperty("java.home");

  private final Path root;
  private final Path installation;
  private final Map<String, String> environment =
      new TreeMap<>(Map.of("PATH", "/usr/sbin:/usr/bin:/bin", "JAVA_HOME", JAVA_HOME));
  private String user = "0:0";
  private String workingDirectory = "/";
  private List<String> entryPoint;
  private List<String> healthCheck;

  /** Builds the image in a new directory, or skips the test if namespaces are not permitted. */
  ImageRoot(Path root) throws IOException {
    this.root = Files.createDirectory(root);
    if (Program.of("sh").in(root).run("-c", "unshare --mount --pid --fork true").exitCode() != 0) {
      System.out.println("NOTICE: the image is not tested, because that requires root");
      Assumptions.abort("creating namespaces is not permitted");
    }
    Prerequisites.executable("curl");
    installation = Tarball.home();
    Program.of("sh").in(root).run("-ec", CREATE, "sh", JAVA_HOME).success();
    for (String line : Files.readAllLines(installation.resolve("deploy/container/Dockerfile"))) {
      follow(line);
    }
  }

  private void follow(String line) throws IOException {
    String rest = line.substring(line.indexOf(' ') + 1);
    if (line.startsWith("ENV ")) {
      String[] parts = rest.split("=", 2);
      environment.put(parts[0], parts[1].replace("${PATH}", environment.get("PATH")));
    } else if (line.startsWith("RUN [")) {
      program("builder", Map.of(), Map.of(), words(rest)).run().success();
    } else if (line.startsWith("USER ")) {
      user = rest;
    } else if (line.startsWith("WORKDIR ")) {
      workingDirectory = rest;
    } else if (line.startsWith("ENTRYPOINT ")) {
      entryPoint = words(rest);
    } else if (line.startsWith("HEALTHCHECK ")) {
      healthCheck = words(rest.substring(rest.indexOf('[')));
    }
  }

  private static List<String> words(String json) throws IOException {
    return List.of(new ObjectMapper().readValue(json, String[].class));
  }

  List<String> entryPoint() {
    return entryPoint;
  }

  List<String> healthCheck() {
    return healthCheck;
  }

  /** Makes names resolvable in all containers. */
  void addHost(String address, String... names) throws IOException {
    Files.writeString(
        root.resolve("etc/hosts"),
        address + " " + String.join(" ", names) + "\n",
        StandardOpenOption.APPEND);
  }

  /** Gives a directory to the image's user, as a container engine does with a volume. */
  Path own(Path directory) throws IOException {
    Program.of("chown").in(Files.createDirectories(directory)).run("-R", user, ".").success();
    return directory;
  }

  /**
   * Returns a command that runs inside the image.
   *
   * @param mounts the directory to mount at each path
   */
  Program program(
      String host,
      Map<String, String> variables,
      Map<String, Path> mounts,
      List<String> arguments) {
    List<String> command =
        new ArrayList<>(List.of("unshare", "--mount", "--uts", "--pid", "--fork", "--kill-child"));
    command.addAll(List.of("sh", "-ec", ENTER, "sh", user, host, workingDirectory));
    command.addAll(List.of(JAVA_HOME, JAVA_HOME, installation.toString(), "/opt/arrowraft"));
    mounts.forEach((target, source) -> command.addAll(List.of(source.toString(), target)));
    command.add("--");
    for (Map<String, String> each : List.of(environment, variables)) {
      each.forEach((name, value) -> command.add(name + "=" + value));
    }
    command.addAll(arguments);
    return Program.of(command).in(root).withInput("");
  }
}
