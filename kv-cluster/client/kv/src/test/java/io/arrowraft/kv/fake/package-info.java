/**
 * A deliberately simple fake cluster for client tests. It implements the RPC client interface and
 * runs on one thread in virtual time.
 */
package io.arrowraft.kv.fake;
