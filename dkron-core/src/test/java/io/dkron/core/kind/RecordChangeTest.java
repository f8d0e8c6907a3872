package io.dkron.core.kind;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dkron.core.access.Role;
import io.dkron.core.store.Codec;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RecordChangeTest {
    /** A value begins with its name, which is one letter. */
    private static final StoredKind<String> NOTES = StoredKind.of(
                    "note",
                    "notes/",
                    StoredKind.Scope.USER_DATA,
                    Codec.<String>of(text -> text.getBytes(UTF_8), bytes -> new String(bytes, UTF_8)))
            .namedBy(text -> text.substring(0, 1))
            .managedBy(Role.EDIT, new StoredKind.Limit(2, 6, "full"))
            .build();

    @Test
    void theLimitCountsTheRecordsAsTheyWouldBe() {
        Map<String, String> stored = Map.of("a", "aa", "b", "bb");

        assertThat(put("aaaa").exceededLimit(stored)).isEmpty();
        assertThat(put("aaaaa").exceededLimit(stored)).contains("full");
        assertThat(put("c").exceededLimit(stored)).contains("full");
        assertThat(RecordChange.of(NOTES, "a", Optional.empty()).exceededLimit(Map.of("a", "a", "b", "bbbbbbbbb")))
                .isEmpty();
    }

    @Test
    void aConditionNeedsItsVersionOrNoRecord() {
        RecordChange<String> ifSeen = put("a2").onlyIf(Optional.of(NOTES.version("a1")), false);
        RecordChange<String> ifNew = put("a2").onlyIf(Optional.empty(), true);

        assertThat(ifSeen.appliesTo(Optional.of("a1"))).isTrue();
        assertThat(ifSeen.appliesTo(Optional.of("a3"))).isFalse();
        assertThat(ifSeen.appliesTo(Optional.empty())).isFalse();
        assertThat(ifNew.appliesTo(Optional.empty())).isTrue();
        assertThat(ifNew.appliesTo(Optional.of("a1"))).isFalse();
    }

    @Test
    void aNameMustBeThatOfTheValueAndFitAKey() {
        assertThatIllegalArgumentException().isThrownBy(() -> RecordChange.of(NOTES, "b", Optional.of("a")));
        assertThatIllegalArgumentException().isThrownBy(() -> RecordChange.of(NOTES, "", Optional.empty()));
        assertThatIllegalArgumentException().isThrownBy(() -> RecordChange.of(NOTES, "a\0", Optional.empty()));
    }

    private static RecordChange<String> put(String value) {
        return RecordChange.of(NOTES, value.substring(0, 1), Optional.of(value));
    }
}
