package io.arrowraft.coprocessor.engine.condition;

import io.arrowraft.coprocessor.engine.expression.Evaluator;
import io.arrowraft.coprocessor.engine.expression.ExpressionCompiler;
import io.arrowraft.coprocessor.engine.expression.Expressions;
import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.memory.RowFootprint;
import io.arrowraft.coprocessor.engine.source.ColumnWindow;
import io.arrowraft.coprocessor.engine.vector.BytesVector;
import io.arrowraft.coprocessor.engine.vector.Dictionary;
import io.arrowraft.coprocessor.engine.vector.Filters;
import io.arrowraft.coprocessor.engine.vector.LongVector;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.plan.Expression;
import java.util.Optional;

/** One condition of a selection, evaluated with the cheapest method available for each batch. */
final class ExpressionCondition implements ScanCondition {
  private final Evaluator evaluator;
  private final int[] columns;
  private final boolean canFail;
  private final ZoneMap zoneMap;
  private final Optional<LongRange> range;
  private final RowFootprint footprint;
  private final HeapAllocator memory;

  // The most recently seen string dictionary. For each of its entries, entryPasses holds 1 if
  // the entry satisfies the condition.
  private Dictionary dictionary;
  private long[] entryPasses = new long[0];
  private boolean dictionaryUsable;

  ExpressionCondition(Expression condition, ExpressionCompiler compiler) {
    memory = compiler.memory();
    evaluator = compiler.compile(condition);
    columns = Expressions.columnsOf(condition);
    canFail = Expressions.canFail(condition);
    zoneMap = canFail ? ZoneMap.UNDECIDED : ZoneMap.of(condition, memory);
    range = LongRange.of(condition, memory);
    footprint = RowFootprint.of(condition);
  }

  @Override
  public int[] columns() {
    return columns;
  }

  @Override
  public boolean canFail() {
    return canFail;
  }

  @Override
  public ZoneMapResult evaluateStatistics(ColumnWindow window) {
    return zoneMap.evaluateStatistics(window);
  }

  @Override
  public int passing(RowBatch batch, int[] kept) {
    if (columns.length == 1) {
      Vector only = batch.columns[columns[0]];
      if (range.isPresent() && only instanceof LongVector numbers && !numbers.wide) {
        return range.get().passing(numbers, batch.count, kept);
      }
      if (only instanceof BytesVector text
          && text.dictionary != null
          && canUseDictionary(text.dictionary)) {
        return passingCodes(text.codes, batch.count, kept);
      }
    }
    return Filters.passing(evaluator.evaluate(batch), batch.count, kept);
  }

  /**
   * Evaluates the condition once per dictionary entry and returns whether the results can be used.
   * If an entry raises an error, the caller falls back to row-by-row evaluation, because that entry
   * might not occur in any of the remaining rows.
   */
  private boolean canUseDictionary(Dictionary next) {
    if (!next.equals(dictionary)) {
      dictionary = next;
      dictionaryUsable =
          footprint.fits(next.size(), next.entries().bytesOf(next.size())) && evaluateEntries();
    }
    return dictionaryUsable;
  }

  private boolean evaluateEntries() {
    RowBatch entries = new RowBatch(columns[0] + 1);
    entries.columns[columns[0]] = dictionary.entries();
    entries.count = dictionary.size();
    LongVector result = (LongVector) evaluator.evaluate(entries);
    entryPasses = memory.resize(entryPasses, entries.count);
    System.arraycopy(result.values, 0, entryPasses, 0, entries.count);
    return !result.hasErrors && !result.hasWarnings;
  }

  private int passingCodes(long[] codes, int count, int[] kept) {
    int passed = 0;
    for (int i = 0; i < count; i++) {
      kept[passed] = i;
      passed += (int) entryPasses[(int) codes[i]];
    }
    return passed;
  }
}
