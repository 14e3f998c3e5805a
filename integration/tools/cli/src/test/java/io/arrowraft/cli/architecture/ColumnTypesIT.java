package io.arrowraft.cli.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import io.arrowraft.table.DataType;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Lists the classes to review when a column type is added. */
class ColumnTypesIT {
  private static final List<String> REVIEWED =
      List.of(
          ("BOOLEAN TINYINT SMALLINT INTEGER BIGINT FLOAT DOUBLE DECIMAL STRING BINARY DATE TIMESTAMP TIMESTAMP_NTZ JSON ARRAY MAP STRUCT VARIANT"
                  + " Simple Unsigned Decimal ArrayType MapType StructType Domain TextType IntervalType VoidType")
              .split(" "));

  @Test
  void everyClassThatDistinguishesTypesWasReviewedForEachOfThem() {
    Stream<String> kinds = Stream.of(DataType.Kind.values()).map(Enum::name);
    Stream<String> classes =
        Stream.of(DataType.class, DataType.Domain.class)
            .flatMap(type -> Stream.of(type.getPermittedSubclasses()))
            .map(Class::getSimpleName);

    assertThat(Stream.concat(kinds, classes))
        .as("Review these classes, and then update the list:%n%s", String.join("\n", places()))
        .containsExactlyInAnyOrderElementsOf(REVIEWED);
  }

  @Test
  void findsSwitchesAndTypeTestsInAllModules() {
    assertThat(places())
        .map(name -> name.substring(name.lastIndexOf('.') + 1))
        .contains("TableKeys", "ParquetColumn", "SparkTypes", "DomainSparkTypes", "Vector");
  }

  private static SortedSet<String> places() {
    SortedSet<String> places = new TreeSet<>();
    for (JavaClass type : ProductionClasses.CLASSES) {
      if (type.getFieldAccessesFromSelf().stream()
              .anyMatch(access -> access.getTargetOwner().isEquivalentTo(DataType.Kind.class))
          || type.getInstanceofChecks().stream()
              .anyMatch(check -> check.getRawType().isAssignableTo(DataType.class))) {
        places.add(type.getName().replaceAll("\\$.*", ""));
      }
    }
    return places;
  }
}
