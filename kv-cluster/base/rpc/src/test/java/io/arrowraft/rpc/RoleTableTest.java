package io.arrowraft.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.runtime.security.RoleTable;
import io.grpc.ServiceDescriptor;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class RoleTableTest {
  private final RoleTable table = RoleTable.instance();

  @Test
  void roleTableListsExactlyTheProtocolMethods() throws Exception {
    Set<String> methods = new TreeSet<>();
    for (ServiceDescriptor service : ProtoServices.all()) {
      service.getMethods().forEach(method -> methods.add(method.getFullMethodName()));
    }
    Set<String> listed =
        table.all().keySet().stream()
            .filter(call -> call.indexOf(' ') < 0)
            .collect(Collectors.toCollection(TreeSet::new));

    assertThat(methods).hasSizeGreaterThan(100).isEqualTo(listed);
  }
}
