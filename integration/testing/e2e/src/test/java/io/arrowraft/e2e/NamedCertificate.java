package io.arrowraft.e2e;

import io.arrowraft.testkit.Prerequisites;
import io.arrowraft.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A CA and a node certificate for given host names, with the file names of a Kubernetes Secret. */
public record NamedCertificate(Path ca, Path cert, Path key) {
  /** Generates the files in a new directory. */
  public static NamedCertificate create(Path directory, String... hosts) throws IOException {
    Files.createDirectories(directory);
    String request =
        Prerequisites.executable("openssl").toString()
            + " req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 30";
    String names = Stream.of(hosts).map(host -> "DNS:" + host).collect(Collectors.joining(","));
    for (String rest :
        List.of(
            " -subj /CN=ca -keyout ca.key -out ca.crt",
            " -subj /CN=node -keyout tls.key -out tls.crt -CA ca.crt -CAkey ca.key"
                + " -addext basicConstraints=CA:false -addext subjectAltName="
                + names)) {
      Program.of((Object[]) (request + rest).split(" ")).in(directory).run().success();
    }
    return new NamedCertificate(
        directory.resolve("ca.crt"), directory.resolve("tls.crt"), directory.resolve("tls.key"));
  }

  /** Returns the command-line options that select the files. */
  public List<String> options() {
    return List.of("--ca-path=" + ca, "--cert-path=" + cert, "--key-path=" + key);
  }
}
