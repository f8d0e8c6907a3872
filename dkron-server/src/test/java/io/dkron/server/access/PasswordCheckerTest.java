package io.dkron.server.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.dkron.server.access.PasswordChecker.Later;
import io.dkron.server.access.PasswordChecker.Result;
import io.dkron.server.access.PasswordChecker.Right;
import io.dkron.server.access.PasswordChecker.Wrong;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PasswordCheckerTest {
    private static final String PASSWORD = "correct horse";
    private static final Result ONE_SECOND = new Later(Duration.ofSeconds(1));

    private long nanos;
    private Runnable duringNextHash = () -> {};
    private final PasswordChecker checker = new PasswordChecker(this::matches, new byte[1], () -> nanos);

    private boolean matches(String password, String stored) {
        Runnable meanwhile = duringNextHash;
        duringNextHash = () -> {};
        meanwhile.run();
        return password.equals(stored);
    }

    private Result check(String address, String password) {
        return checker.check(new Credentials.Password("anna", password), PASSWORD, address);
    }

    private List<Result> repeat(int times, String address, String password) {
        return IntStream.range(0, times).mapToObj(i -> check(address, password)).toList();
    }

    private void whileAGuessIsHashed(String address, Runnable meanwhile) {
        duringNextHash = meanwhile;
        assertThat(check(address, "guess")).isEqualTo(new Wrong());
    }

    private void whileBusy(Runnable meanwhile) {
        whileAGuessIsHashed(
                "first", () -> whileAGuessIsHashed("second", () -> whileAGuessIsHashed("third", meanwhile)));
    }

    @Test
    void attemptsDuringTheWaitLookAlikeAndDoNotProlongIt() {
        check("desk", PASSWORD);
        assertThat(repeat(5, "guesser", "guess")).containsOnly(new Wrong());

        assertThat(check("desk", PASSWORD)).isEqualTo(new Right());
        assertThat(check("guesser", PASSWORD)).isEqualTo(ONE_SECOND);
        assertThat(check("guesser", "guess")).isEqualTo(ONE_SECOND);

        nanos += Duration.ofSeconds(1).toNanos();
        assertThat(check("guesser", PASSWORD)).isEqualTo(new Right());
    }

    @Test
    void guessesAtACachedPasswordCountWhileTheServerIsBusy() {
        check("desk", PASSWORD);
        whileBusy(() -> {
            assertThat(repeat(5, "guesser", "guess")).containsOnly(ONE_SECOND);
            assertThat(check("guesser", PASSWORD)).isEqualTo(ONE_SECOND);
            assertThat(check("laptop", PASSWORD)).isEqualTo(new Right());
        });
    }

    @Test
    void aGuessCountsWhileItIsHashed() {
        repeat(4, "guesser", "guess");
        whileAGuessIsHashed(
                "guesser", () -> assertThat(check("guesser", PASSWORD)).isEqualTo(ONE_SECOND));
    }

    @Test
    void aSlowHashDoesNotUseUpTheWait() {
        repeat(4, "guesser", "guess");
        whileAGuessIsHashed("guesser", () -> nanos += Duration.ofSeconds(5).toNanos());
        assertThat(check("guesser", PASSWORD)).isEqualTo(ONE_SECOND);
    }

    @Test
    void attemptsThatWereNotCheckedDoNotCount() {
        whileBusy(() -> assertThat(repeat(20, "desk", PASSWORD)).containsOnly(ONE_SECOND));
        assertThat(check("desk", PASSWORD)).isEqualTo(new Right());
    }

    @Test
    void parallelRequestsWithTheRightPasswordPass() {
        duringNextHash = () -> assertThat(check("desk", PASSWORD)).isEqualTo(new Right());
        assertThat(check("desk", PASSWORD)).isEqualTo(new Right());
        whileBusy(() -> assertThat(IntStream.range(0, 1_000).parallel().mapToObj(i -> check("desk", PASSWORD)))
                .containsOnly(new Right()));
    }

    @Test
    void guessesAtManyNamesLeaveRoomForAFirstLoginFromElsewhere() {
        for (int i = 0; i < 5; i++) {
            checker.check(new Credentials.Password("user" + i, "guess"), PASSWORD, "guesser");
        }
        whileAGuessIsHashed(
                "guesser",
                () -> whileAGuessIsHashed("guesser", () -> {
                    assertThat(check("guesser", "guess")).isEqualTo(ONE_SECOND);
                    assertThat(check("desk", PASSWORD)).isEqualTo(new Right());
                }));
    }

    @Test
    void aUserAtTheSameAddressDoesNotResetTheCount() {
        for (int i = 0; i < 5; i++) {
            assertThat(check("office", PASSWORD)).isEqualTo(new Right());
            assertThat(check("office", "guess")).isEqualTo(new Wrong());
        }

        assertThat(check("office", "guess")).isEqualTo(ONE_SECOND);
    }

    @Test
    void aLoginAfterTheWaitStartsNoNewWait() {
        repeat(5, "desk", "typo");
        nanos += Duration.ofSeconds(1).toNanos();

        assertThat(repeat(3, "desk", PASSWORD)).containsOnly(new Right());
    }

    @Test
    void wrongPasswordsAreForgottenAfterTenMinutes() {
        repeat(5, "desk", "typo");
        nanos += Duration.ofSeconds(601).toNanos();

        assertThat(repeat(5, "desk", "typo")).containsOnly(new Wrong());
    }
}
