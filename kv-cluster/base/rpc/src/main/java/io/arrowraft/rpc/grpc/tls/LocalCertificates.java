package io.arrowraft.rpc.grpc.tls;

import io.arrowraft.runtime.security.CertificateNames;
import io.arrowraft.runtime.security.Role;
import io.arrowraft.runtime.security.SecurityOptions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;

/**
 * Generates a CA and certificates for a cluster on the local machine, using the JDK's {@code
 * keytool}. There is one certificate per role, with the role as its common name.
 */
public final class LocalCertificates {
  private static final List<Role> ROLES =
      List.of(Role.MONITOR, Role.CLIENT, Role.ADMINISTRATOR, Role.MEMBER);
  private static final String AUTHORITY = "ca";

  /** The password of a temporary key store, which exists only briefly in a private directory. */
  private static final char[] PASSWORD = "arrowraft".toCharArray();

  private final Path directory;

  private LocalCertificates(Path directory) {
    this.directory = directory;
  }

  /**
   * Returns the certificates in a directory, generating them if they do not exist.
   *
   * @param directory must exist and be inaccessible to other users
   */
  public static LocalCertificates in(Path directory) throws IOException {
    LocalCertificates certificates = new LocalCertificates(directory);
    if (!Files.exists(certificates.authority())) {
      certificates.generate();
    }
    return certificates;
  }

  /** Returns the path of the CA certificate. */
  public Path authority() {
    return directory.resolve("ca.pem");
  }

  public Path certificate(Role role) {
    return directory.resolve(role + ".pem");
  }

  public Path key(Role role) {
    return directory.resolve(role + ".key");
  }

  /** Returns the security options for a process with the given role. */
  public SecurityOptions options(Role role) {
    return SecurityOptions.of(
            authority().toString(), certificate(role).toString(), key(role).toString())
        .withNames(
            new CertificateNames(
                List.of(),
                List.of(Role.MEMBER.toString()),
                List.of(Role.ADMINISTRATOR.toString()),
                List.of(Role.MONITOR.toString()),
                true,
                List.of()));
  }

  private void generate() throws IOException {
    Path store = directory.resolve("making.p12");
    Files.deleteIfExists(store);
    try {
      addKey(store, AUTHORITY, "Arrowraft on this machine", "bc:c=ca:true", "ku:c=keyCertSign");
      for (Role role : ROLES) {
        addKey(
            store,
            role.toString(),
            role.toString(),
            "san=dns:localhost,ip:127.0.0.1,ip:0:0:0:0:0:0:0:1");
      }
      write(store);
    } finally {
      Files.deleteIfExists(store);
    }
  }

  private static void addKey(Path store, String alias, String name, String... extensions)
      throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    command.addAll(List.of("-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC"));
    // The temporary key store's password is not a secret, so key stretching would only cost time.
    for (String purpose : List.of("keyPbe", "certPbe", "mac")) {
      command.add("-J-Dkeystore.pkcs12." + purpose + "IterationCount=1");
    }
    command.addAll(List.of("-genkeypair", "-alias", alias, "-dname", "CN=" + name));
    command.addAll(List.of("-keyalg", "EC", "-groupname", "secp256r1", "-validity", "3650"));
    command.addAll(List.of("-storetype", "PKCS12", "-keystore", store.toString()));
    command.addAll(List.of("-storepass", new String(PASSWORD)));
    if (!alias.equals(AUTHORITY)) {
      command.addAll(List.of("-signer", AUTHORITY));
    }
    Arrays.stream(extensions).forEach(extension -> command.addAll(List.of("-ext", extension)));
    Process keytool = new ProcessBuilder(command).redirectErrorStream(true).start();
    try (InputStream output = keytool.getInputStream()) {
      String message = new String(output.readAllBytes(), StandardCharsets.UTF_8).strip();
      if (keytool.waitFor() != 0) {
        throw new IOException("Failed to generate certificates with keytool: " + message);
      }
    } catch (InterruptedException interrupted) {
      keytool.destroy();
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", interrupted);
    }
  }

  /**
   * Exports the PEM files. The CA certificate is written last, because its presence marks the set
   * as complete.
   */
  private void write(Path store) throws IOException {
    try {
      KeyStore keys = KeyStore.getInstance(store.toFile(), PASSWORD);
      for (Role role : ROLES) {
        String alias = role.toString();
        writePem(key(role), "PRIVATE KEY", keys.getKey(alias, PASSWORD).getEncoded());
        writePem(certificate(role), "CERTIFICATE", keys.getCertificate(alias).getEncoded());
      }
      writePem(authority(), "CERTIFICATE", keys.getCertificate(AUTHORITY).getEncoded());
    } catch (GeneralSecurityException unreadable) {
      throw new IOException(
          "Failed to read the key store that keytool generated: " + unreadable, unreadable);
    }
  }

  private static void writePem(Path file, String what, byte[] der) throws IOException {
    String lines =
        Base64.getMimeEncoder(64, "\n".getBytes(StandardCharsets.US_ASCII)).encodeToString(der);
    if (!Files.exists(file)) {
      // Make the file readable only by its owner, so that keys stay private when they are copied
      // out of the private directory.
      Files.createFile(
          file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }
    Files.writeString(
        file, "-----BEGIN %s-----\n%s\n-----END %s-----\n".formatted(what, lines, what));
  }
}
