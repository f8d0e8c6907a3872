package io.dkron.core.time;

import java.time.zone.ZoneRulesProvider;

/** The time zone rules that schedules use. They come with Java, not from the operating system. Stateless. */
public final class ZoneData {
    private ZoneData() {}

    /** The release of the tz database, such as {@code 2026a}. */
    public static String version() {
        return ZoneRulesProvider.getVersions("UTC").lastKey();
    }
}
