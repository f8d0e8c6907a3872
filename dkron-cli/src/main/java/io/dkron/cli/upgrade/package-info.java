/** {@code dkron upgrade-check}: what this release does differently with the data of the previous one. It only reads. */
package io.dkron.cli.upgrade;
