package io.arrowraft.sql.execute.local.runtime;

import io.arrowraft.coprocessor.engine.QueryProfile;
import io.arrowraft.coprocessor.engine.QueryProfile.Actuals;
import java.util.List;
import org.apache.spark.sql.catalyst.expressions.Attribute;

/** A node of an executable plan. */
public abstract class LocalOperator {
  protected final QueryRun run;
  private final List<Attribute> output;
  private final List<LocalOperator> inputs;

  /** Counted only in a tree that is measured. */
  private long opened;

  protected LocalOperator(QueryRun run, List<Attribute> output, List<LocalOperator> inputs) {
    this.run = run;
    this.output = List.copyOf(output);
    this.inputs = List.copyOf(inputs);
  }

  /** Returns the columns of the rows. Their order may differ from that in the logical plan. */
  public final List<Attribute> output() {
    return output;
  }

  public final List<LocalOperator> inputs() {
    return inputs;
  }

  /**
   * Starts to produce rows, and invalidates the cursor of the previous call. An operator that
   * preserves the order of an input opens that input before it returns.
   */
  public final LocalCursor open() {
    QueryProfile profile = run.profile();
    if (profile == null) {
      return start();
    }
    Actuals actuals = profile.of(this).add(QueryProfile.ROWS, 0);
    if (++opened > 1) {
      actuals.add("loops", opened == 2 ? 2 : 1);
    }
    LocalCursor rows = profile.time(actuals, this::start);
    return () -> {
      LocalRow row = profile.time(actuals, rows::next);
      actuals.add(QueryProfile.ROWS, row == null ? 0 : 1);
      return row;
    };
  }

  /** Implements {@link #open}. */
  protected abstract LocalCursor start();

  /** Returns the operator's line in {@code EXPLAIN}. */
  public abstract String describe();

  /** Estimates how many stored or generated rows this operator and its inputs read. */
  public double estimateRowsRead() {
    double rows = 0;
    for (LocalOperator input : inputs) {
      rows += input.estimateRowsRead();
    }
    return rows;
  }
}
