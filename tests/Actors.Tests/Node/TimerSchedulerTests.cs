using Akka.Actor;
using Akka.Configuration;
using Akka.Event;

namespace Hhs.Actors.Tests.Node;

public sealed class TimerSchedulerTests : IDisposable
{
    private readonly TimerScheduler _scheduler = new(Config.Empty, NoLogger.Instance);

    private IActionScheduler Actions => ((IScheduler)_scheduler).Advanced;

    public void Dispose() => _scheduler.Dispose();

    [Fact(Timeout = Hang.Test)]
    public async Task An_action_that_is_due_earlier_runs_before_one_that_was_scheduled_earlier()
    {
        var done = new List<int>();
        var first = new TaskCompletionSource();
        Actions.ScheduleOnce(TimeSpan.FromHours(1), () => done.Add(2));
        Actions.ScheduleOnce(TimeSpan.Zero, () =>
        {
            done.Add(1);
            first.SetResult();
        });
        await first.Task;
        Assert.Equal([1], done);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_repeating_action_continues_after_an_exception_until_it_is_cancelled()
    {
        using var cancelled = new Cancelable(Actions);
        int count = 0;
        var enough = new TaskCompletionSource();
        Actions.ScheduleRepeatedly(TimeSpan.Zero, Soon, () =>
        {
            if (++count < 3) throw new InvalidOperationException("as it happens");
            cancelled.Cancel();
            enough.TrySetResult();
        }, cancelled);
        await enough.Task;
        var later = new TaskCompletionSource();
        Actions.ScheduleOnce(Soon * 4, later.SetResult);
        await later.Task;
        Assert.Equal(3, count);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_cancelled_action_does_not_run()
    {
        using Cancelable before = new(Actions), meanwhile = new(Actions);
        before.Cancel();
        bool done = false, isDoneInTime = false;
        Actions.ScheduleOnce(TimeSpan.Zero, () => done = true, before);
        Actions.ScheduleOnce(Soon, () => isDoneInTime = true, meanwhile);
        meanwhile.Cancel();
        bool wasLate = isDoneInTime;   // a busy machine can take longer to get here than to the moment
        var later = new TaskCompletionSource();
        Actions.ScheduleOnce(Soon * 4, later.SetResult);
        await later.Task;
        Assert.False(done);
        Assert.Equal(wasLate, isDoneInTime);
    }

    [Theory]
    [InlineData(/* due */ 1030, /* interval */ 1000, /* at */ 1250)]
    [InlineData(/* due */ 1240, /* interval */ 2000, /* at */ 1250)]
    [InlineData(/* due */ 1250, /* interval */ 400, /* at */ 1250)]
    [InlineData(/* due */ 1030, /* interval */ 100, /* at */ 1030)]
    public void Timers_with_long_intervals_are_coalesced_to_common_ticks(int due, int interval, int at) =>
        Assert.Equal(TimeSpan.FromMilliseconds(at), TimerScheduler.Coalesce(TimeSpan.FromMilliseconds(due), TimeSpan.FromMilliseconds(interval)));

    [Fact]
    public void The_maximum_delay_is_accepted_and_scheduling_after_disposal_throws()
    {
        Actions.ScheduleOnce(TimeSpan.MaxValue, () => { });
        _scheduler.Dispose();
        Assert.Throws<SchedulerException>(() => Actions.ScheduleOnce(TimeSpan.Zero, () => { }));
    }

    private static readonly TimeSpan Soon = TimeSpan.FromMilliseconds(10);
}
