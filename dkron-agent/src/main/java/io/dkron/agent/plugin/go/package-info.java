/** As much of Go's net/rpc, gob and yamux as a caller of processor plug-ins needs. */
package io.dkron.agent.plugin.go;
