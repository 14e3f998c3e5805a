package io.arrowraft.coprocessor.engine.sort;

import io.arrowraft.coprocessor.engine.cancellation.WorkMeter;
import java.util.Arrays;

/**
 * Stably sorts row numbers by one word each, starting with the most significant digit (Knuth, TAOCP
 * volume 3, section 5.2.5). A digit is taken from a word's distance to the smallest word of its
 * bucket, so the bits that all words share cost no pass: ids up to 60,000 need two passes.
 */
final class RadixSort {
  private static final int DIGIT_BITS = 8;
  private static final int INSERTION_ROWS_MAX = 32;

  /** The heap bytes of an instance, which the caller reserves. */
  static final int BYTES = Integer.BYTES << DIGIT_BITS;

  private final int[] bucketStarts = new int[1 << DIGIT_BITS];
  private final SortBuffers buffers;
  private final long[] words;
  private final int[] rows;
  private final WorkMeter meter;

  RadixSort(SortBuffers buffers, WorkMeter meter) {
    this.buffers = buffers;
    this.words = buffers.words;
    this.rows = buffers.rows;
    this.meter = meter;
  }

  /** Sorts the rows and words at the positions {@code from} to {@code to - 1}. */
  void sort(int from, int to) {
    meter.charge((long) Long.BYTES * (to - from));
    if (to - from <= INSERTION_ROWS_MAX) {
      sortByInsertion(from, to);
    } else if (!isSorted(from, to)) {
      sortByDigits(from, to);
    }
  }

  private boolean isSorted(int from, int to) {
    for (int i = from + 1; i < to; i++) {
      if (words[i] < words[i - 1]) {
        return false;
      }
    }
    return true;
  }

  private void sortByDigits(int from, int to) {
    long min = words[from];
    long max = min;
    for (int i = from + 1; i < to; i++) {
      min = Math.min(min, words[i]);
      max = Math.max(max, words[i]);
    }
    int shift = Math.max(0, Long.SIZE - Long.numberOfLeadingZeros(max - min) - DIGIT_BITS);
    distribute(from, to, min, shift);
    for (int start = from, end = from; shift > 0 && start < to; start = end) {
      int digit = digit(start, min, shift);
      while (end < to && digit(end, min, shift) == digit) {
        end++;
      }
      sort(start, end);
    }
  }

  private int digit(int position, long min, int shift) {
    return (int) ((words[position] - min) >>> shift);
  }

  private void distribute(int from, int to, long min, int shift) {
    Arrays.fill(bucketStarts, 0);
    for (int i = from; i < to; i++) {
      bucketStarts[digit(i, min, shift)]++;
    }
    toStarts(bucketStarts, from);
    for (int i = from; i < to; i++) {
      int target = bucketStarts[digit(i, min, shift)]++;
      buffers.spareWords[target] = words[i];
      buffers.spareRows[target] = rows[i];
    }
    System.arraycopy(buffers.spareWords, from, words, from, to - from);
    System.arraycopy(buffers.spareRows, from, rows, from, to - from);
  }

  /** Replaces the sizes of consecutive buckets with their first positions. */
  static void toStarts(int[] sizes, int firstPosition) {
    int start = firstPosition;
    for (int bucket = 0; bucket < sizes.length; bucket++) {
      int size = sizes[bucket];
      sizes[bucket] = start;
      start += size;
    }
  }

  private void sortByInsertion(int from, int to) {
    for (int i = from + 1; i < to; i++) {
      long word = words[i];
      int row = rows[i];
      int target = i;
      for (; target > from && words[target - 1] > word; target--) {
        words[target] = words[target - 1];
        rows[target] = rows[target - 1];
      }
      words[target] = word;
      rows[target] = row;
    }
  }
}
