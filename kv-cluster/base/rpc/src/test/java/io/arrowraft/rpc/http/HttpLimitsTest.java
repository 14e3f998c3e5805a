package io.arrowraft.rpc.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.runtime.security.RoleTable;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class HttpLimitsTest {
  private static final String HUGE = "x".repeat(40_000);
  private static final HttpRoutes.Route OK =
      (request, parts) -> CompletableFuture.completedFuture(HttpResult.text("served"));

  @Test
  void everyParameterOfEveryRouteHasALimit() {
    List<String> routes =
        RoleTable.instance().all().keySet().stream().filter(call -> call.contains(" /")).toList();
    assertThat(routes).hasSizeGreaterThan(80);

    for (String route : routes) {
      String path = route.substring(route.indexOf(' ') + 1);
      String valid = path.replaceAll("\\{\\w+}", "1");
      assertThat(post(path, valid, "").status()).as(route).isEqualTo(200);
      assertThat(post(path, valid + "?any=" + HUGE, "").status()).as(route).isEqualTo(400);
      assertThat(post(path, valid, "{\"any\":\"" + HUGE + "\"}").status()).isEqualTo(400);
      for (String segment : path.split("/", -1)) {
        if (segment.startsWith("{")) {
          String uri = path.replace(segment, HUGE).replaceAll("\\{\\w+}", "1");
          assertThat(post(path, uri, "").body()).as(route).startsWith("Path parameter");
        }
      }
    }
  }

  @Test
  void errorNamesFieldSizeLimitAndRemedy() {
    assertThat(body("{\"a\":{\"zone\":[\"" + "z".repeat(513) + "\"]}}").body())
        .isEqualTo(
            "Body field zone is too large: 513 bytes, and the limit NAME is 512 bytes. Use a"
                + " shorter name.\n");
  }

  @Test
  void keysMayBeLongerThanNames() {
    assertThat(body("{\"start_key\":\"" + "a".repeat(32_768) + "\"}").status()).isEqualTo(200);
    assertThat(body("{\"start_key\":\"" + "a".repeat(32_769) + "\"}").status()).isEqualTo(400);
  }

  @Test
  void limitsCollectionSizeNestingDepthFieldNameLengthAndReplicaCount() {
    assertThat(body("{\"keys\":" + Collections.nCopies(2048, 1) + "}").status()).isEqualTo(200);
    assertThat(body("{\"keys\":" + Collections.nCopies(2049, 1) + "}").body())
        .contains("SPLIT_KEYS");
    assertThat(body(Collections.nCopies(4097, 1).toString()).body()).contains("JSON_ITEMS");
    assertThat(body("[".repeat(9) + "]".repeat(9)).body()).contains("JSON_DEPTH");
    assertThat(body("{\"" + "n".repeat(513) + "\":1}").body()).contains("name of a body field");
    assertThat(body("{\"count\":100}").status()).isEqualTo(200);
    assertThat(body("{\"count\":101}").body()).contains("REPLICA_COUNT");
    assertThat(body("{\"count\":\"4294967299\"}").body()).contains("4294967299");
  }

  @Test
  void rejectsOversizedBodyWith413() {
    assertThat(body(" ".repeat((1 << 20) + 1)).status()).isEqualTo(413);
  }

  private static HttpResult body(String body) {
    return post("/a", "/a", body);
  }

  private static HttpResult post(String pattern, String uri, String body) {
    HttpRoutes routes = HttpRoutes.builder().post(pattern, OK).build();
    return routes.handle(HttpRequest.of("POST", uri, body)).toCompletableFuture().join();
  }
}
