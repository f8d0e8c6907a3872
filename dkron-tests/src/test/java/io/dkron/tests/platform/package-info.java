/** The distribution on Windows, under Wine, and on an imitation of macOS. */
package io.dkron.tests.platform;
