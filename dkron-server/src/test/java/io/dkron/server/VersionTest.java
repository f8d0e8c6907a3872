package io.dkron.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class VersionTest {
    @Test
    void aNodeShowsTheProjectsVersion() {
        assertThat(Version.text()).matches("\\d+\\.\\d+\\.\\d+(-.+)?");
    }
}
