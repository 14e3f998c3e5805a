package io.arrowraft.rpc.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.runtime.security.SecurityOptions;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CsrfGuardTest {
  @ParameterizedTest
  @CsvSource({
    "false, POST, /config, 127.0.0.1:2379, , ",
    "false, POST, /config, 127.0.0.1:2379, http://127.0.0.1:2379, ",
    "false, POST, /config, localhost:2379, http://localhost:2379, ",
    "false, POST, /config, [::1]:2379, http://[::1]:2379, ",
    "false, POST, /config, pd.example:2379, http://pd.example:2379, ",
    "false, GET, /dashboard, PD.example, https://evil.example, ",
    "false, GET, /dashboard, , , ",
    "false, GET, /metrics, scraper.example:2379, , ",
    "true, POST, /config, other.example:2379, https://other.example:2379, ",
    "false, GET, /dashboard, evil.example:2379, , security.http-hosts",
    "false, GET, /dashboard, pd.example.evil.example, , security.http-hosts",
    "false, GET, /metrics/../dashboard, evil.example, , security.http-hosts",
    "false, POST, /config, evil.example:2379, http://evil.example:2379, security.http-hosts",
    "false, POST, /config, 127.0.0.1:2379, https://evil.example, origin https://evil.example",
    "false, DELETE, /config, 127.0.0.1:2379, http://127.0.0.1:8080, origin",
    "false, POST, /config, 127.0.0.1:2379, null, origin",
    "false, POST, /config, , http://127.0.0.1:2379, origin",
    "true, POST, /config, pd.example:2379, https://evil.example, origin",
  })
  void rejectsOnlyRequestsThatAnotherSiteCanMake(
      boolean tls, String method, String uri, String host, String origin, String error) {
    SecurityOptions security = tls ? SecurityOptions.of("ca", "", "") : SecurityOptions.none();
    var result =
        new CsrfGuard(security.plusHttpHosts("pd.example")).check(method, uri, host, origin);
    if (error == null) {
      assertThat(result).isEmpty();
    } else {
      assertThat(result.orElseThrow().status()).isEqualTo(403);
      assertThat(result.orElseThrow().body()).contains(error);
    }
  }
}
