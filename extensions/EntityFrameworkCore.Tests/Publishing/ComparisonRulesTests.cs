namespace Hhs.EntityFrameworkCore.Tests.Publishing;

/// <summary>The decisions of a comparison, as tables. All times are seconds, and the present is second 100.</summary>
public sealed class ComparisonRulesTests
{
    [Theory]
    [InlineData(false, false, null, null, 5, "Ready")]
    [InlineData(true, true, 101, 99, 6, "Paused")]
    [InlineData(false, true, 101, 99, 6, "Recovering")]
    [InlineData(false, false, 101, 99, 6, "Leased")]
    [InlineData(false, false, 100, null, 5, "Ready")]
    [InlineData(false, false, null, null, 6, "Ready")]
    [InlineData(false, false, null, 99, 6, "Backlog")]
    [InlineData(false, false, null, 99, 5, "Ready")]
    [InlineData(false, false, null, 98, 6, "Ready")]
    public void A_comparison_reads_unless_it_is_halted_or_meets_a_lease_or_a_young_backlog(
        bool isPaused, bool isRecovering, int? leaseUntil, int? backlogSince, long version, string expected)
    {
        var row = new HhsScope { Version = version, LeaseUntil = DateTime.UnixEpoch + Seconds(leaseUntil) };
        var step = ComparisonRules.BeforeReading(new(Seconds(backlogSince), BacklogVersion: 5), row, isPaused, isRecovering, At(100));
        Assert.Equal(expected, $"{step.State}");
    }

    [Theory]
    [InlineData(false, 5, false, null, "Ready")]
    [InlineData(true, 5, false, null, "Paused")]
    [InlineData(true, 4, true, null, "Paused")]
    [InlineData(false, 4, false, null, "Overtaken")]
    [InlineData(false, 5, true, null, "Overtaken")]
    [InlineData(false, 6, true, 98, "Overtaken")]
    [InlineData(false, 6, false, null, "Backlog")]
    [InlineData(false, 6, false, 99, "Backlog")]
    [InlineData(false, 6, false, 98, "Ready")]
    [InlineData(false, 5, false, 99, "Ready")]
    public void Differences_hold_unless_the_scope_has_changed_during_the_reading(bool isPaused, long version, bool hasNewOwner, int? since, string expected)
    {
        var after = new HhsScope { Version = version, LeaseOwner = hasNewOwner ? Guid.AllBitsSet : null };
        var step = ComparisonRules.AfterReading(new(Seconds(since)), new() { Version = 5 }, after, isPaused, At(100));
        Assert.Equal(expected, $"{step.State}");
    }

    [Theory]
    [InlineData(false, true, 1, true)]
    [InlineData(true, true, 1, false)]
    [InlineData(false, false, 1, false)]
    [InlineData(false, true, 0, false)]
    public void Only_the_first_change_of_a_published_map_needs_the_follower(bool isChecked, bool hasDifferences, long mapVersion, bool expected) =>
        Assert.Equal(expected, ComparisonRules.NeedsFollower(new(IsChecked: isChecked), hasDifferences, mapVersion));

    [Theory]
    [InlineData(false, null, "Ready", null)]
    [InlineData(false, 99, "Ready", null)]
    [InlineData(true, null, "Unchecked", 100)]
    [InlineData(true, 41, "Unchecked", 41)]
    [InlineData(true, 40, "Ready", null)]
    public void A_publication_waits_for_the_follower_for_at_most_a_minute(bool isBehind, int? since, string expected, int? sinceAfter)
    {
        var (state, waits) = ComparisonRules.BeforePublishing(new(UncheckedSince: Seconds(since)), isBehind, At(100));
        Assert.Equal((expected, Seconds(sinceAfter), expected == "Ready"), ($"{state}", waits.UncheckedSince, waits.IsChecked));
    }

    [Fact]
    public void A_backlog_that_never_ends_lets_a_comparison_through_after_two_seconds_and_then_counts_anew()
    {
        var step = ComparisonRules.AfterReading(new(), new() { Version = 1 }, new() { Version = 2 }, isPaused: false, At(100));
        var waits = ComparisonRules.AfterAttempt(step.Waits, ComparisonOutcome.Postponed);
        step = ComparisonRules.BeforeReading(waits, new() { Version = 3 }, isPaused: false, isRecovering: false, At(101));
        Assert.Equal(new(ComparisonState.Backlog, new(Seconds(100), 3)), step);
        step = ComparisonRules.BeforeReading(step.Waits, new() { Version = 4 }, isPaused: false, isRecovering: false, At(102));
        Assert.Equal(ComparisonState.Ready, step.State);
        Assert.Equal((false, true), (ComparisonRules.IsBacklogOverdue(step.Waits, At(101)), ComparisonRules.IsBacklogOverdue(step.Waits, At(102))));
        Assert.Equal(new(), ComparisonRules.AfterAttempt(step.Waits, ComparisonOutcome.Outdated));
    }

    [Fact]
    public void Only_a_restore_halts_a_scope_and_each_other_obstacle_postpones_it()
    {
        var states = Enum.GetValues<ComparisonState>().Where(state => state != ComparisonState.Ready).ToLookup(ComparisonRules.OutcomeOf);
        Assert.Equal([ComparisonOutcome.Halted, ComparisonOutcome.Postponed], states.Select(group => group.Key));
        Assert.Equal([ComparisonState.Paused, ComparisonState.Recovering], states[ComparisonOutcome.Halted]);
    }

    private static Moment At(int second) => new(DateTime.UnixEpoch.AddSeconds(second), TimeSpan.FromSeconds(second));

    private static TimeSpan? Seconds(int? count) => count is null ? null : TimeSpan.FromSeconds(count.Value);
}
