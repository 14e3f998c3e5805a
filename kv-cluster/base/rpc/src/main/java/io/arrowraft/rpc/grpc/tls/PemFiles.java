package io.arrowraft.rpc.grpc.tls;

import io.arrowraft.runtime.security.SecurityOptions;
import io.grpc.util.CertificateUtils;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/**
 * A snapshot of the contents of the files named in {@link SecurityOptions}.
 *
 * @param cert empty for a client without a certificate
 */
record PemFiles(SecurityOptions options, String ca, String cert, String key) {

  /**
   * Reads all configured files.
   *
   * @throws IllegalArgumentException if a file cannot be read; the message names the file
   */
  static PemFiles read(SecurityOptions options) {
    return new PemFiles(
        options,
        read("ca-path", options.caPath()),
        read("cert-path", options.certPath()),
        read("key-path", options.keyPath()));
  }

  private static String read(String setting, String path) {
    try {
      return path.isEmpty() ? "" : Files.readString(Path.of(path), StandardCharsets.US_ASCII);
    } catch (NoSuchFileException missing) {
      throw new IllegalArgumentException(
          setting + ": the file " + path + " does not exist.", missing);
    } catch (IOException unreadable) {
      throw new IllegalArgumentException(
          "%s: cannot read %s: %s".formatted(setting, path, unreadable.getMessage()), unreadable);
    }
  }

  List<X509Certificate> authorities() {
    List<X509Certificate> authorities = certificates("ca-path", options.caPath(), ca);
    // The CA bundle may contain expired certificates, as long as at least one certificate is
    // currently valid.
    if (authorities.stream().allMatch(each -> validityProblem(each).isPresent())) {
      requireValid("ca-path", options.caPath(), authorities.get(0));
    }
    return authorities;
  }

  boolean hasIdentity() {
    return !cert.isEmpty();
  }

  /** Returns the certificate chain, starting with this process's certificate. */
  List<X509Certificate> chain() {
    List<X509Certificate> chain = certificates("cert-path", options.certPath(), cert);
    chain.forEach(each -> requireValid("cert-path", options.certPath(), each));
    return chain;
  }

  /**
   * Rejects a reload that replaces a certificate signed by a CA in {@code ca-path} with a
   * certificate that no such CA has signed. The check is skipped if the CA file has changed too, so
   * that a CA can be removed.
   */
  void requireIssuerTrustedLike(PemFiles previous) {
    if (hasIdentity() && ca.equals(previous.ca) && previous.isTrusted() && !isTrusted()) {
      throw new IllegalArgumentException(
          "cert-path: the certificate in %s is not signed by an authority in %s. Add its authority to that file first."
              .formatted(options.certPath(), options.caPath()));
    }
  }

  private boolean isTrusted() {
    return !issuers().isEmpty();
  }

  /** Returns the CA certificates that have signed a certificate of this process's chain. */
  List<X509Certificate> issuers() {
    List<X509Certificate> chain = certificates("cert-path", options.certPath(), cert);
    return certificates("ca-path", options.caPath(), ca).stream()
        .filter(issuer -> chain.stream().anyMatch(each -> isSignedBy(each, issuer)))
        .toList();
  }

  private static boolean isSignedBy(X509Certificate certificate, X509Certificate issuer) {
    try {
      certificate.verify(issuer.getPublicKey());
      return true;
    } catch (GeneralSecurityException mismatch) {
      return false;
    }
  }

  private static void requireValid(String setting, String path, X509Certificate certificate) {
    Optional<String> problem = validityProblem(certificate);
    if (problem.isPresent()) {
      throw new IllegalArgumentException(
          "%s: the certificate '%s' in %s %s. Replace it with a valid one, or correct the system clock."
              .formatted(setting, certificate.getSubjectX500Principal(), path, problem.get()));
    }
  }

  private static Optional<String> validityProblem(X509Certificate certificate) {
    try {
      certificate.checkValidity();
      return Optional.empty();
    } catch (CertificateExpiredException expired) {
      return Optional.of("expired at " + certificate.getNotAfter().toInstant());
    } catch (CertificateNotYetValidException early) {
      return Optional.of("is not valid before " + certificate.getNotBefore().toInstant());
    }
  }

  /**
   * Returns the private key of this process's certificate.
   *
   * @throws IllegalArgumentException if the key does not match the certificate, for example when
   *     only one of the files has been replaced
   */
  PrivateKey privateKey() {
    PrivateKey read;
    try {
      read = CertificateUtils.getPrivateKey(stream(key));
    } catch (GeneralSecurityException | IOException | RuntimeException malformed) {
      throw new IllegalArgumentException(
          "key-path: %s does not contain a PKCS #8 private key. Convert the key with `openssl pkcs8 -topk8 -nocrypt`."
              .formatted(options.keyPath()),
          malformed);
    }
    if (!matches(read, chain().get(0))) {
      throw new IllegalArgumentException(
          "The private key in %s does not match the certificate in %s."
              .formatted(options.keyPath(), options.certPath()));
    }
    return read;
  }

  private static boolean matches(PrivateKey key, X509Certificate certificate) {
    byte[] text = {1, 2, 3};
    try {
      Signature signature =
          Signature.getInstance(
              key.getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA");
      signature.initSign(key);
      signature.update(text);
      byte[] signed = signature.sign();
      signature.initVerify(certificate.getPublicKey());
      signature.update(text);
      return signature.verify(signed);
    } catch (GeneralSecurityException mismatchedAlgorithm) {
      return false;
    }
  }

  private static List<X509Certificate> certificates(String setting, String path, String pem) {
    try {
      List<X509Certificate> found = List.of(CertificateUtils.getX509Certificates(stream(pem)));
      if (!found.isEmpty()) {
        return found;
      }
    } catch (GeneralSecurityException malformed) {
      throw new IllegalArgumentException(
          "%s: %s does not contain valid PEM certificates: %s"
              .formatted(setting, path, malformed.getMessage()),
          malformed);
    }
    throw new IllegalArgumentException(setting + ": " + path + " does not contain a certificate.");
  }

  private static ByteArrayInputStream stream(String pem) {
    return new ByteArrayInputStream(pem.getBytes(StandardCharsets.US_ASCII));
  }

  /** Omits the file contents, which include the private key. */
  @Override
  public String toString() {
    return "PemFiles" + options;
  }
}
