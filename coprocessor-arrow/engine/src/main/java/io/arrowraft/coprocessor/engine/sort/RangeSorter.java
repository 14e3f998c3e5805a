package io.arrowraft.coprocessor.engine.sort;

import io.arrowraft.coprocessor.engine.cancellation.WorkMeter;
import java.util.Arrays;
import java.util.List;

/**
 * Sorts a range of positions on one thread. It sorts by the first word of the first key, and then
 * sorts each run of tied rows by the next word. As a by-product, it finds the key in which each row
 * differs from its predecessor.
 */
final class RangeSorter {
  private final List<NormalizedKey> keys;
  private final int[] rows;
  private final int[] sharedKeys;
  private final long[] words;
  private final RadixSort radixSort;
  private final WorkMeter meter;

  RangeSorter(List<NormalizedKey> keys, SortBuffers buffers, WorkMeter meter) {
    this.keys = keys;
    this.rows = buffers.rows;
    this.sharedKeys = buffers.sharedKeys;
    this.words = buffers.words;
    this.radixSort = new RadixSort(buffers, meter);
    this.meter = meter;
  }

  /**
   * Sorts the positions {@code from} to {@code to - 1}, and sets the shared keys of all but the
   * first.
   */
  void sort(int from, int to) {
    int allKeys = keys.size();
    Arrays.fill(sharedKeys, from, to, allKeys);
    for (int key = 0; key < allKeys; key++) {
      meter.charge(to - from);
      int firstWord = keys.get(key).firstWord();
      for (int start = from, end = from; start < to; start = end) {
        do {
          end++;
        } while (end < to && sharedKeys[end] == allKeys);
        sortByKey(key, firstWord, start, end);
      }
    }
  }

  /**
   * Sorts rows that are tied before a word of a key. The loop continues with a run that has most of
   * the rows, so that the depth of the recursion is logarithmic however long the strings are.
   */
  private void sortByKey(int keyIndex, int firstWord, int rangeStart, int rangeEnd) {
    NormalizedKey key = keys.get(keyIndex);
    int majorityStart = rangeStart;
    int majorityEnd = rangeEnd;
    for (int word = firstWord; majorityEnd - majorityStart > 1; word++) {
      int from = majorityStart;
      int to = majorityEnd;
      majorityEnd = majorityStart;
      sortByWord(key, word, from, to);
      for (int start = from, end; start < to; start = end) {
        end = endOfTies(start, to);
        if (end < to) {
          sharedKeys[end] = keyIndex;
        }
        if (end - start == 1 || !key.hasWordAfter(rows[start], word)) {
          continue;
        }
        if (end - start > (to - from) / 2) {
          majorityStart = start;
          majorityEnd = end;
        } else {
          sortByKey(keyIndex, word + 1, start, end);
        }
      }
    }
  }

  private void sortByWord(NormalizedKey key, int word, int from, int to) {
    for (int i = from; i < to; i++) {
      words[i] = key.word(rows[i], word);
    }
    radixSort.sort(from, to);
  }

  private int endOfTies(int start, int limit) {
    int end = start + 1;
    while (end < limit && words[end] == words[start]) {
      end++;
    }
    return end;
  }
}
