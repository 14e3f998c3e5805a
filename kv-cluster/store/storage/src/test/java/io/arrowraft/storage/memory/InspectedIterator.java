package io.arrowraft.storage.memory;

import io.arrowraft.storage.engine.EngineIterator;
import java.nio.ByteBuffer;

/** Wraps an iterator and calls a hook after every move. Used for fault injection in tests. */
public abstract class InspectedIterator implements EngineIterator {
  private final EngineIterator keys;

  protected InspectedIterator(EngineIterator keys) {
    this.keys = keys;
  }

  /**
   * Called when the iterator lands on a key.
   *
   * @throws RuntimeException to fail the move; propagates to the caller
   */
  protected abstract void cameTo(byte[] key);

  private boolean moved(boolean valid) {
    if (valid) {
      cameTo(keys.key());
    }
    return valid;
  }

  @Override
  public boolean seek(byte[] key) {
    return moved(keys.seek(key));
  }

  @Override
  public boolean seek(ByteBuffer key) {
    return moved(keys.seek(key));
  }

  @Override
  public boolean seekWithin(byte[] key, byte[] end) {
    return moved(keys.seekWithin(key, end));
  }

  @Override
  public boolean seekForPrev(byte[] key) {
    return moved(keys.seekForPrev(key));
  }

  @Override
  public boolean seekToFirst() {
    return moved(keys.seekToFirst());
  }

  @Override
  public boolean seekToLast() {
    return moved(keys.seekToLast());
  }

  @Override
  public boolean next() {
    return moved(keys.next());
  }

  @Override
  public boolean prev() {
    return moved(keys.prev());
  }

  @Override
  public boolean valid() {
    return keys.valid();
  }

  @Override
  public byte[] key() {
    return keys.key();
  }

  @Override
  public byte[] value() {
    return keys.value();
  }

  @Override
  public int key(ByteBuffer target) {
    return keys.key(target);
  }

  @Override
  public int value(ByteBuffer target) {
    return keys.value(target);
  }

  @Override
  public void close() {
    keys.close();
  }
}
