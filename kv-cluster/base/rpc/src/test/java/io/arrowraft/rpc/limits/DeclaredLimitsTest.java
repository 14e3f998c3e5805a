package io.arrowraft.rpc.limits;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import io.arrowraft.proto.kvrpcpb.GetResponse;
import io.arrowraft.proto.limits.NumberKind;
import io.arrowraft.rpc.ProtoServices;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DeclaredLimitsTest {
  @Test
  void everyFieldOfEveryRequestDeclaresItsLimits() throws Exception {
    List<String> wrong = new ArrayList<>();
    Set<FieldDescriptor> fields = requestFields();
    fields.forEach(field -> wrong.addAll(problems(field)));

    assertThat(fields).hasSizeGreaterThan(500);
    assertThat(wrong).as("declare the limits as arrowraft/limits.proto describes").isEmpty();
  }

  @Test
  void reportsFieldWithoutLimit() {
    assertThat(problems(GetResponse.getDescriptor().findFieldByName("value")))
        .containsExactly("kvrpcpb.GetResponse.value needs (limits.bytes)");
  }

  @Test
  void fieldNamedLikeCountHasMaximumOrIsStatistic() throws Exception {
    assertThat(requestFields())
        .filteredOn(field -> field.getName().matches("(.*_)?(count|num|number)(_.*)?"))
        .filteredOn(field -> field.getJavaType() != JavaType.BOOLEAN)
        .isNotEmpty()
        .allSatisfy(
            field ->
                assertThat(Limit.numberOf(field).orElseThrow())
                    .as(field.getFullName())
                    .matches(limit -> limit.hasMax() || limit.kind() == NumberKind.STATISTIC));
  }

  private static List<String> problems(FieldDescriptor field) {
    JavaType type = field.getJavaType();
    boolean sized = type == JavaType.STRING || type == JavaType.BYTE_STRING || field.isMapField();
    List<String> problems = new ArrayList<>();
    expect(field, "bytes", sized, Limit.bytesOf(field).isPresent(), problems);
    expect(field, "items", field.isRepeated(), Limit.itemsOf(field).isPresent(), problems);
    boolean integer = type == JavaType.INT || type == JavaType.LONG;
    expect(field, "number", integer, Limit.numberOf(field).isPresent(), problems);
    boolean stringMap =
        field.isMapField()
            && field.getMessageType().getFields().stream()
                .allMatch(part -> part.getJavaType() == JavaType.STRING);
    if (type == JavaType.FLOAT || type == JavaType.DOUBLE || field.isMapField() != stringMap) {
      problems.add(field.getFullName() + " has a type that MessageLimits cannot check");
    }
    return problems;
  }

  private static void expect(
      FieldDescriptor field, String option, boolean needed, boolean present, List<String> out) {
    if (needed != present) {
      out.add(
          "%s %s (limits.%s)"
              .formatted(field.getFullName(), needed ? "needs" : "must not have", option));
    }
  }

  private static Set<FieldDescriptor> requestFields() throws Exception {
    Set<FieldDescriptor> fields = new LinkedHashSet<>();
    for (ServiceDescriptor service : ProtoServices.all()) {
      for (MethodDescriptor<?, ?> method : service.getMethods()) {
        var schema = (ProtoMethodDescriptorSupplier) method.getSchemaDescriptor();
        collect(schema.getMethodDescriptor().getInputType(), fields);
      }
    }
    return fields;
  }

  private static void collect(Descriptor type, Set<FieldDescriptor> fields) {
    for (FieldDescriptor field : type.getFields()) {
      if (fields.add(field) && field.getJavaType() == JavaType.MESSAGE && !field.isMapField()) {
        collect(field.getMessageType(), fields);
      }
    }
  }
}
