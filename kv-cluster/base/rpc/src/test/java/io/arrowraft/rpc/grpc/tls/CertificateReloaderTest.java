package io.arrowraft.rpc.grpc.tls;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.runtime.security.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificateReloaderTest {
  @Test
  void keepsItsCertificateUntilTheIssuerOfANewOneIsTrusted(@TempDir Path mine, @TempDir Path others)
      throws IOException {
    LocalCertificates files = LocalCertificates.in(mine);
    LocalCertificates foreign = LocalCertificates.in(others);
    CertificateReloader<X509Certificate> reloader =
        new CertificateReloader<>(files.options(Role.MEMBER), pem -> pem.chain().get(0));
    reloader.close(); // Stops the timer, so only this thread reloads.
    X509Certificate trusted = reloader.get();

    Files.copy(foreign.key(Role.MEMBER), files.key(Role.MEMBER), REPLACE_EXISTING);
    Files.copy(foreign.certificate(Role.MEMBER), files.certificate(Role.MEMBER), REPLACE_EXISTING);
    reloader.poll();
    assertThat(reloader.get()).isEqualTo(trusted);

    Files.copy(foreign.authority(), files.authority(), REPLACE_EXISTING);
    reloader.poll();
    assertThat(reloader.get()).isNotEqualTo(trusted);
  }
}
