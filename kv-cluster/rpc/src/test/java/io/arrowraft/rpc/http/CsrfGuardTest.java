package io.arrowraft.rpc.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CsrfGuardTest {
  private static final String HOST = "127.0.0.1:2379";

  @Test
  void acceptsItsOwnHostNameOnlyWithTls() {
    assertThat(CsrfGuard.check("POST", "pd.example:2379", "https://pd.example:2379")).isEmpty();
    assertThat(CsrfGuard.check("POST", "pd.example:2379", "http://pd.example:2379")).isPresent();
  }

  @Test
  void allowsReadsAndRequestsWithoutOrigin() {
    assertThat(CsrfGuard.check("POST", HOST, null)).isEmpty();
    assertThat(CsrfGuard.check("GET", HOST, "https://evil.example")).isEmpty();
  }

  @Test
  void rejectsModifyingRequestFromOtherOrigin() {
    assertThat(CsrfGuard.check("POST", HOST, "https://evil.example"))
        .hasValueSatisfying(
            rejection -> {
              assertThat(rejection.status()).isEqualTo(403);
              assertThat(rejection.body()).contains("https://evil.example");
            });
    assertThat(CsrfGuard.check("DELETE", HOST, "http://127.0.0.1:8080")).isPresent();
    assertThat(CsrfGuard.check("POST", HOST, "null")).isPresent();
    assertThat(CsrfGuard.check("POST", null, "http://" + HOST)).isPresent();
  }

  @Test
  void rejectsHostNameToPreventDnsRebinding() {
    assertThat(CsrfGuard.check("POST", "evil.example:2379", "http://evil.example:2379"))
        .isPresent();
  }

  @Test
  void allowsRequestFromSameOrigin() {
    assertThat(CsrfGuard.check("POST", HOST, "http://" + HOST)).isEmpty();
    assertThat(CsrfGuard.check("POST", "localhost:2379", "http://localhost:2379")).isEmpty();
    assertThat(CsrfGuard.check("POST", "[::1]:2379", "http://[::1]:2379")).isEmpty();
  }
}
