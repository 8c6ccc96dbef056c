using System.Diagnostics;

namespace Hhs.Hosting.Tests.Recovery;

/// <summary>The transitions of a server's recovery, without a store or a clock.</summary>
public sealed class RecoveryMachineTests
{
    private static readonly DateTimeOffset Noon = new(2027, 1, 31, 12, 0, 0, TimeSpan.Zero), Now = Noon.AddHours(1);
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1), Never = Timeout.InfiniteTimeSpan;
    private static readonly RecoveryState Running = new(Noon, Noon, "first"), Waited = Running with { FirstWait = Noon.AddMinutes(30) };

    private static readonly RecoveryState[] States =
        [RecoveryState.None, Running, Waited, Waited with { ChecksResumed = Now }, Running with { Ended = Noon, Status = RecoveryStatus.Completed }];

    private static readonly Dictionary<string, RecoveryInput> Inputs = new()
    {
        ["declared"] = new RecoveryInput.Declared("second"),
        ["new proof"] = new RecoveryInput.DatedProof("second", Noon.AddTicks(1)),
        ["covered proof"] = new RecoveryInput.DatedProof("second", Noon),
        ["undated proof"] = new RecoveryInput.UndatedProof("second"),
        ["all synced"] = new RecoveryInput.AllSynced(Noon),
        ["all synced before it started over"] = new RecoveryInput.AllSynced(Noon.AddTicks(-1)),
        ["end called"] = new RecoveryInput.EndCalled(),
        ["write held"] = new RecoveryInput.WriteHeld(Now),
        ["timeout"] = new RecoveryInput.Tick(Hour, WriteTimeout: TimeSpan.Zero),
        ["write timeout"] = new RecoveryInput.Tick(Never, WriteTimeout: Hour / 2),
        ["just before both timeouts"] = new RecoveryInput.Tick(Hour + TimeSpan.FromTicks(1), WriteTimeout: (Hour / 2) + TimeSpan.FromTicks(1)),
        ["no timeout"] = new RecoveryInput.Tick(Never, Never),
    };

    // The columns are None, HoldingWrites before and after the first wait, CheckingWrites and Ended. A dash means no change.
    [Theory]
    [InlineData("declared", "starts starts starts starts starts")]
    [InlineData("new proof", "starts starts starts-with-its-wait starts starts")]
    [InlineData("covered proof", "starts - - - -")]
    [InlineData("undated proof", "starts - - - -")]
    [InlineData("all synced", "- Completed Completed Completed -")]
    [InlineData("all synced before it started over", "- - - - -")]
    [InlineData("end called", "- EndedByCall EndedByCall EndedByCall -")]
    [InlineData("write held", "- waits - - -")]
    [InlineData("timeout", "- TimedOut TimedOut TimedOut -")]
    [InlineData("write timeout", "- - resumes - -")]
    [InlineData("just before both timeouts", "- - - - -")]
    [InlineData("no timeout", "- - - - -")]
    public void Each_input_has_one_result_in_each_phase(string input, string results)
    {
        Assert.Equal(Enum.GetValues<RecoveryPhase>(), States.Select(state => state.Phase).Distinct());
        Assert.Equal(results, string.Join(' ', States.Select(state => Describe(state, RecoveryMachine.Advance(state, Inputs[input], Now)))));
    }

    [Fact]
    public void A_recovery_covers_its_proof_and_all_earlier_ones_even_if_the_clock_is_behind()
    {
        var behind = Noon.AddDays(-1);

        Assert.Equal(Noon.AddTicks(1), RecoveryMachine.Advance(Running, Inputs["declared"], behind).CoveredUntil);
        Assert.Equal(Now, RecoveryMachine.Advance(Running, new RecoveryInput.DatedProof("second", Now), behind).CoveredUntil);
    }

    [Fact]
    public void A_running_recovery_with_an_end_time_breaks_an_invariant() =>
        Assert.Throws<UnreachableException>(() => RecoveryMachine.Advance(Running with { Ended = Noon }, Inputs["no timeout"], Now));

    private static string Describe(RecoveryState state, RecoveryState next)
    {
        if (next == state) return "-";
        if (next == new RecoveryState(Now, Now, "second")) return "starts";
        if (next == new RecoveryState(Now, Now, "second") { FirstWait = state.FirstWait }) return "starts-with-its-wait";
        if (next == state with { FirstWait = Now }) return "waits";
        if (next == state with { ChecksResumed = Now }) return "resumes";
        return next == state with { Ended = Now, Status = next.Status } ? $"{next.Status}" : $"{next}";
    }
}
