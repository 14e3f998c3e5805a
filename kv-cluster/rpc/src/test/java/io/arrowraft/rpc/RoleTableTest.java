package io.arrowraft.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.proto.tikvpb.BatchCommandsRequest;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.runtime.security.Role;
import io.arrowraft.runtime.security.RoleTable;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class RoleTableTest {
  private final RoleTable table = RoleTable.instance();

  @Test
  void everyMethodOfTheProtocolHasARoleAndNothingElse() throws Exception {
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

  @Test
  void noRequestInABatchNeedsMoreThanTheBatch() {
    Set<String> batched =
        BatchCommandsRequest.Request.getDescriptor().getOneofs().get(0).getFields().stream()
            .map(kind -> kind.getMessageType().getFullName())
            .collect(Collectors.toSet());
    Role batch = table.ofRpc("tikvpb.Tikv/BatchCommands");

    for (MethodDescriptor<?, ?> method : TikvGrpc.getServiceDescriptor().getMethods()) {
      String request =
          ((ProtoMethodDescriptorSupplier) method.getSchemaDescriptor())
              .getMethodDescriptor()
              .getInputType()
              .getFullName();
      if (batched.contains(request)) {
        assertThat(table.ofRpc(method.getFullMethodName())).isLessThanOrEqualTo(batch);
      }
    }
  }
}
