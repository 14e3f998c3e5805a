package io.arrowraft.rpc.grpc;

import io.grpc.netty.shaded.io.netty.channel.AdaptiveRecvByteBufAllocator;

/**
 * Limits an I/O thread to one read of up to 64 KiB per connection before it moves to the next. With
 * Netty's default of 16 reads, one client that floods its connection can make the thread process
 * thousands of requests before it reads a peer's heartbeat from another connection.
 */
final class SingleReadAllocator extends AdaptiveRecvByteBufAllocator {
  private static final int DEFAULT_READS = 16;

  SingleReadAllocator() {
    maxMessagesPerRead(1);
  }

  /**
   * Restores Netty's default of 16 reads per connection, starting with the I/O thread's next
   * iteration. May be called from any thread.
   */
  void restoreDefaultReads() {
    maxMessagesPerRead(DEFAULT_READS);
  }
}
