package io.arrowraft.spark.planner.version;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.analysis.AnalysisContext;
import org.apache.spark.sql.catalyst.expressions.Floor;
import org.apache.spark.sql.catalyst.expressions.UnaryMathExpression;
import org.apache.spark.sql.catalyst.plans.logical.ColumnDefinition;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Sample;
import org.apache.spark.sql.catalyst.util.DateTimeUtils;
import org.apache.spark.sql.execution.streaming.sources.WriteToMicroBatchDataSource;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.types.CharType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.VarcharType;
import org.apache.spark.unsafe.types.UTF8String;
import scala.Option;
import scala.Product;
import scala.collection.mutable.Map;

/** Accesses the internals of Spark whose names or types differ between the supported versions. */
public final class SparkInternals {
  /** Whether FLOOR and CEIL of a DOUBLE can overflow, as since Spark 4.3, instead of clamping. */
  public static final boolean FLOOR_CAN_OVERFLOW =
      Stream.of(Floor.class.getMethods()).anyMatch(it -> it.getName().equals("failOnError"));

  /**
   * Whether {@code date_trunc} prefers the offset of its argument for a month that starts twice, as
   * since Spark 4.3. In Havana, November 2020 started at 04:00 and again at 05:00 UTC.
   */
  public static final boolean DATE_TRUNC_KEEPS_OFFSET =
      startsMonth(Instant.parse("2020-11-01T05:00:00Z"), ZoneId.of("America/Havana"));

  private static final boolean LENGTH_WITH_COLLATION = VarcharType.apply(1).productArity() > 1;

  /** Spark 4.3 removed the word "Join" from the name of the setting and of its accessor. */
  private static final Method ALLOWS_KEY_SUBSETS =
      Stream.of(SQLConf.class.getMethods())
          .filter(it -> it.getName().matches("v2BucketingAllow(Join)?KeysSubsetOfPartitionKeys"))
          .findFirst()
          .orElseThrow();

  private SparkInternals() {}

  private static boolean startsMonth(Instant instant, ZoneId zone) {
    long micros = DateTimeUtils.instantToMicros(instant);
    int month = DateTimeUtils.parseTruncLevel(UTF8String.fromString("MONTH"));
    return DateTimeUtils.truncTimestamp(micros, month, zone) == micros;
  }

  /**
   * Creates an instance of a case class from its leading fields. The remaining fields, which newer
   * Spark versions add, are set to false or to empty options.
   */
  public static <T> T create(Class<T> kind, Object... first) {
    Constructor<?> constructor =
        Stream.of(kind.getConstructors())
            .max(Comparator.comparingInt(Constructor::getParameterCount))
            .orElseThrow();
    Class<?>[] types = constructor.getParameterTypes();
    Object[] fields = Arrays.copyOf(first, Math.max(first.length, types.length));
    for (int i = first.length; i < types.length; i++) {
      fields[i] = types[i] == boolean.class ? false : Option.empty();
    }
    try {
      return kind.cast(constructor.newInstance(fields));
    } catch (ReflectiveOperationException | IllegalArgumentException unknown) {
      throw new LinkageError("Unexpected constructor parameters: " + constructor, unknown);
    }
  }

  /** Returns {@code failOnError}, the second field of FLOOR and CEIL since Spark 4.3. */
  public static boolean failsOnOverflow(UnaryMathExpression floorOrCeil) {
    return FLOOR_CAN_OVERFLOW && (Boolean) floorOrCeil.productElement(1);
  }

  /** Returns whether Spark may plan operators on a subset of the keys of a scan's partitioning. */
  public static boolean allowsKeySubsets(SQLConf conf) {
    try {
      return (Boolean) ALLOWS_KEY_SUBSETS.invoke(conf);
    } catch (ReflectiveOperationException failure) {
      throw new LinkageError("Cannot call " + ALLOWS_KEY_SUBSETS, failure);
    }
  }

  /**
   * Returns the SQL text of a generated column's expression. Since Spark 4.3, the text is the
   * second field of a {@code GeneratedColumnExpression}.
   */
  public static Optional<String> generationSql(ColumnDefinition column) {
    Option<?> declared = column.generationExpression();
    return declared.isEmpty()
        ? Optional.empty()
        : Optional.of(
            (String)
                (declared.get() instanceof Product parsed
                    ? parsed.productElement(1)
                    : declared.get()));
  }

  /** Returns the tables that the current analysis has resolved. Spark 4.3 changed the key type. */
  @SuppressWarnings("unchecked") // Callers only restore the entries that they have removed.
  public static Map<Object, LogicalPlan> relationCache() {
    return (Map<Object, LogicalPlan>) (Map<?, LogicalPlan>) AnalysisContext.get().relationCache();
  }

  /** Returns the seed of a sample, which is optional since Spark 4.2, or 0 if it has none. */
  public static long seedOf(Sample sample) {
    Object seed = sample.productElement(3);
    return (Long) (seed instanceof Option<?> given ? given.getOrElse(() -> 0L) : seed);
  }

  /** Returns the sink of a micro-batch: a relation since Spark 4.2, and an option before. */
  public static Object sinkOf(WriteToMicroBatchDataSource write) {
    return write.productElement(0);
  }

  /** Returns whether a node is a MERGE that only inserts, which is an append before Spark 4.2. */
  public static boolean isInsertOnlyMerge(LogicalPlan node) {
    return node.nodeName().equals("InsertOnlyMerge");
  }

  /** Returns CHAR or VARCHAR with a collation. Spark 4.1 has neither, and gets STRING instead. */
  public static StringType collatedString(int length, boolean padded, String collation) {
    if (!LENGTH_WITH_COLLATION) {
      return StringType.apply(collation);
    }
    return padded ? CharType.apply(length, collation) : VarcharType.apply(length, collation);
  }
}
