/**
 * The services that HTTP and RPC use, in one package for each feature; they have no other access to a server. Reads
 * are answered from memory if possible, writes go to the leader's engine. Knows no HTTP and no gRPC.
 */
package io.dkron.server.service;
