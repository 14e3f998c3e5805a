package io.arrowraft.coprocessor.engine.expression;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.vector.BytesVector;
import io.arrowraft.coprocessor.engine.vector.CodeMap;
import io.arrowraft.coprocessor.engine.vector.Dictionary;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.Expression.Literal;
import io.arrowraft.table.DataType;
import java.util.List;

/**
 * The dictionary of a CASE that returns strings. It collects the literals and the dictionary
 * entries that rows have chosen. For {@code IF(total > 100, 'large', channel)}, it might be (web,
 * large, store).
 */
final class BranchDictionary {
  /** The dictionary is replaced at either size, because every chunk adds its own entries. */
  private static final int ENTRIES_MAX = 1 << 16;

  private static final int STRING_BYTES_MAX = 1 << 20;

  private final HeapAllocator memory;
  private final Branch[] branches;
  private Dictionary dictionary;
  private int[] codes = new int[0];

  /** Translates the codes of one branch. A literal counts as a dictionary with one entry. */
  private final class Branch {
    final boolean isLiteral;
    final CodeMap translations = new CodeMap(memory);
    private Dictionary ofLiteral;
    private BytesVector values;
    private int[] translated;

    Branch(Expression value) {
      isLiteral = value instanceof Literal;
    }

    void startBatch(BytesVector next) {
      if (isLiteral && ofLiteral == null) {
        ofLiteral = new Dictionary(next, 1);
      }
      values = next;
      translated = translations.valuesFor(isLiteral ? ofLiteral : next.dictionary);
    }

    int codeOf(int row) {
      int ownCode = isLiteral ? 0 : (int) values.codes[row];
      if (translated[ownCode] == CodeMap.ABSENT) {
        translated[ownCode] = addEntry(values, row);
      }
      return translated[ownCode];
    }
  }

  BranchDictionary(List<Expression> values, DataType type, HeapAllocator memory) {
    this.memory = memory;
    branches = values.stream().map(Branch::new).toArray(Branch[]::new);
    dictionary = new Dictionary(new BytesVector(type, memory), 0);
  }

  /** Returns whether {@link #encode} can be used for the values of the branches. */
  boolean canEncode(Vector[] values) {
    // Limits the memory of the translations, also if there are thousands of branches.
    long entries = 0;
    for (int i = 0; i < values.length; i++) {
      Dictionary own = ((BytesVector) values[i]).dictionary;
      if (own != null) {
        entries += own.size();
      } else if (!branches[i].isLiteral) {
        return false;
      }
    }
    return entries <= ENTRIES_MAX && !memory.isUnderPressure();
  }

  /** Replaces the contents of {@code target} with the value of each row's branch. */
  void encode(Vector[] values, int[] branchOf, int count, BytesVector target) {
    if (dictionary.size() >= ENTRIES_MAX || dictionary.entries().ownBytes() >= STRING_BYTES_MAX) {
      clear();
    }
    if (codes.length < count) {
      codes = memory.resize(codes, branchOf.length);
    }
    for (int i = 0; i < values.length; i++) {
      branches[i].startBatch((BytesVector) values[i]);
    }
    for (int row = 0; row < count; row++) {
      codes[row] = branches[branchOf[row]].codeOf(row);
    }
    target.gatherEntries(dictionary, codes, count);
  }

  private int addEntry(BytesVector values, int row) {
    int code = dictionary.size();
    dictionary.entries().reserve(code + 1);
    dictionary.entries().copyRow(code, values, row);
    dictionary.growTo(code + 1);
    return code;
  }

  private void clear() {
    dictionary.entries().reset(0);
    dictionary = new Dictionary(dictionary.entries(), 0);
    for (Branch branch : branches) {
      branch.translations.clear();
    }
  }
}
