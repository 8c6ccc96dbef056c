using System.Text;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Journal;

public sealed class RetentionPeriodTests
{
    private static readonly TimeSpan Period = TimeSpan.FromDays(90), Hour = TimeSpan.FromHours(1);

    private readonly MemoryJournal _store = new();

    [Fact]
    public void The_cutoff_follows_a_running_node_by_one_period()
    {
        Assert.Null(Run(from: 0, days: 89));
        Assert.InRange(Run(from: 89, days: 111)!.Value, Day(109), Day(110));
        Assert.True(_store.TryGetSetting(StoreKeys.Retention + "test", out var marks));
        Assert.InRange(marks.Span.Count((byte)'\n'), 90, 101);
    }

    [Theory]
    [InlineData(100)]
    [InlineData(3650)]
    public void An_outage_does_not_count(int days)
    {
        var before = Run(from: 0, days: 100);
        Assert.Equal(before, Run(from: 100 + days, days: 0));
        Assert.InRange(Run(from: 100 + days, days: 89)!.Value, Day(98), Day(99));
        Assert.InRange(Run(from: 189 + days, days: 3)!.Value, Day(100 + days), Day(102 + days));
    }

    [Fact]
    public void A_jump_counts_as_one_day_and_its_correction_takes_that_day_back()
    {
        Run(from: 0, days: 100);
        var period = Start();
        for (int jump = 0; jump < 200; jump++)
        {
            period.Advance(Day(100));
            period.Advance(Day(465));
            Assert.InRange(period.Cutoff!.Value, Day(9), Day(11));
        }
    }

    [Fact]
    public void A_record_with_the_date_of_a_clock_that_was_behind_stays_for_a_whole_period()
    {
        Run(from: 0, days: 100);
        Run(from: -265, days: 0);
        Assert.Equal(Day(-265), Run(from: 100, days: 89));
        Assert.InRange(Run(from: 189, days: 3)!.Value, Day(100), Day(102));
    }

    [Fact]
    public void Short_runs_add_up()
    {
        for (int day = 0; day < 359; day++) Assert.Null(Run(from: day, days: 0.25));
        Assert.Equal(Day(0), Run(from: 359, days: 0.25));
    }

    [Fact]
    public void Two_processes_on_one_store_do_not_count_the_same_time_twice()
    {
        RetentionPeriod[] both = [Start(), Start()];
        for (int day = 0; day < 90; day++) Array.ForEach(both, period => period.Advance(Day(day)));
        Assert.Null(Start().Cutoff);
    }

    [Theory]
    [InlineData("")]
    [InlineData("1 2 3")]
    [InlineData("9223372036854775807 1")]
    [InlineData("1 -9223372036854775808")]
    public void A_damaged_setting_starts_the_period_again(string text)
    {
        _store.PutSetting(StoreKeys.Retention + "test", Encoding.UTF8.GetBytes(text));
        Assert.Equal(Day(0), Run(from: 0, days: 90));
    }

    private static DateTimeOffset Day(double day) => DateTimeOffset.UnixEpoch.AddDays(20_000 + day);

    private RetentionPeriod Start() => new(_store, "test", Period, pauseMax: Hour);

    private DateTimeOffset? Run(int from, double days)
    {
        var period = Start();
        for (int hour = 0; hour <= days * 24; hour++) period.Advance(Day(from) + (hour * Hour));
        return period.Cutoff;
    }
}
