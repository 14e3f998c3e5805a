package io.arrowraft.spark.extensions;

import java.util.List;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.execution.SparkPlan;
import org.apache.spark.sql.execution.datasources.v2.V2CommandExec;
import scala.collection.immutable.IndexedSeq;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Physical plan of {@code ANALYZE TABLE}. Spark copies the node by passing its product elements to
 * its constructor by reflection, so the class must be public.
 */
public final class AnalyzeExec extends V2CommandExec {
  private static final long serialVersionUID = 1L;

  private final String table;
  private final transient Runnable analysis;

  public AnalyzeExec(String table, Runnable analysis) {
    this.table = table;
    this.analysis = analysis;
  }

  @Override
  public Seq<InternalRow> run() {
    analysis.run();
    return none();
  }

  @Override
  public Seq<Attribute> output() {
    return none();
  }

  @Override
  public Seq<SparkPlan> children() {
    return none();
  }

  @Override
  public SparkPlan withNewChildrenInternal(IndexedSeq<SparkPlan> children) {
    return this;
  }

  @Override
  public String argString(int fieldsMax) {
    return table;
  }

  @Override
  public int productArity() {
    return 2;
  }

  @Override
  public Object productElement(int position) {
    return position == 0 ? table : analysis;
  }

  @Override
  public boolean canEqual(Object other) {
    return other instanceof AnalyzeExec;
  }

  private static <T> Seq<T> none() {
    return CollectionConverters.asScala(List.<T>of()).toList();
  }
}
