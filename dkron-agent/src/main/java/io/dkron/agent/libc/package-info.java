/**
 * The calls of Linux's C library that Java lacks, through the foreign function API. Constants and layouts are those of its 64-bit
 * ports.
 */
package io.dkron.agent.libc;
