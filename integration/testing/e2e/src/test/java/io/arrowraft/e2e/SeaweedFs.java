package io.arrowraft.e2e;

import static io.arrowraft.testkit.Waiting.awaitCondition;

import io.arrowraft.testkit.FreePorts;
import io.arrowraft.testkit.Program;
import io.arrowraft.testkit.RunningProgram;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** An S3-compatible server on the loopback interface, with one bucket and one access key. */
final class SeaweedFs implements AutoCloseable {
  static final String BUCKET = "backups";
  static final String SECRET = "secret-that-must-not-be-logged";

  /** The environment of a command that accesses the server. */
  static final Map<String, String> CREDENTIALS =
      Map.of("AWS_ACCESS_KEY_ID", "tester", "AWS_SECRET_ACCESS_KEY", SECRET);

  private final RunningProgram process;
  private final int filerPort;
  private final int s3Port;

  private SeaweedFs(RunningProgram process, int filerPort, int s3Port) {
    this.process = process;
    this.filerPort = filerPort;
    this.s3Port = s3Port;
  }

  /** Starts the server, or skips the test if {@code weed} is not installed. */
  static SeaweedFs start(Path directory) throws IOException {
    Files.createDirectories(directory);
    Program weed = Program.installed("weed").in(directory).withLog(directory.resolve("weed.log"));
    Files.writeString(
        directory.resolve("s3.json"),
        """
        {"identities": [{"name": "tester", "actions": ["Admin", "Read", "Write", "List"],
          "credentials": [{"accessKey": "tester", "secretKey": "%s"}]}]}
        """
            .formatted(SECRET));
    int[] ports = FreePorts.consecutive(8);
    RunningProgram process =
        weed.start(
            "server",
            "-dir=.",
            "-ip=127.0.0.1",
            "-ip.bind=127.0.0.1",
            "-master.telemetry=false",
            "-master.volumeSizeLimitMB=64",
            "-master.electionTimeout=1s",
            "-master.port=" + ports[0],
            "-master.port.grpc=" + ports[1],
            "-volume.port=" + ports[2],
            "-volume.port.grpc=" + ports[3],
            "-volume.max=64",
            "-volume.minFreeSpace=0",
            "-filer.port=" + ports[4],
            "-filer.port.grpc=" + ports[5],
            "-s3",
            "-s3.config=s3.json",
            "-s3.port.iceberg=0",
            "-s3.port=" + ports[6],
            "-s3.port.grpc=" + ports[7]);
    SeaweedFs server = new SeaweedFs(process, ports[4], ports[6]);
    try {
      awaitCondition("SeaweedFS", Duration.ofMinutes(2), server::createBucket);
      return server;
    } catch (RuntimeException | AssertionError failed) {
      server.close();
      throw failed;
    }
  }

  /** Returns what prevents the bucket from being used, if anything. */
  private Optional<String> createBucket() {
    try {
      connect(s3Port, "/").getResponseCode();
      HttpURLConnection create = connect(filerPort, "/buckets/" + BUCKET + "/");
      create.setRequestMethod("POST");
      int status = create.getResponseCode();
      return status < 300 ? Optional.empty() : Optional.of("HTTP " + status);
    } catch (IOException starting) {
      return Optional.of(starting.toString());
    }
  }

  /** Returns the options with which a command connects. */
  List<String> options() {
    return List.of("--s3-endpoint=http://127.0.0.1:" + s3Port, "--s3-path-style");
  }

  /** Returns the stored size of an object, or 0 if it cannot be read. */
  int size(String key) {
    try (InputStream in = connect(filerPort, "/buckets/" + BUCKET + "/" + key).getInputStream()) {
      return in.readAllBytes().length;
    } catch (IOException absent) {
      return 0;
    }
  }

  private static HttpURLConnection connect(int port, String path) throws IOException {
    var connection =
        (HttpURLConnection) URI.create("http://127.0.0.1:" + port + path).toURL().openConnection();
    connection.setReadTimeout(30_000);
    return connection;
  }

  @Override
  public void close() {
    process.close();
  }
}
