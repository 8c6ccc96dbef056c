using System.Collections.Concurrent;

namespace Hhs.Hosting.Tests.Login;

/// <summary>A device counts its unsaved files each second, until the server has them.</summary>
public sealed class FilePollTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task Writes_during_a_stalled_upload_add_no_polls()
    {
        var clock = new HoldingClock();
        await using var server = await new TeamServer().StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann", time: clock);
        await ann.SaveAsync("first");
        var cards = await ann.OpenAsync();
        ann.FrameBytesLeft = 0;
        await cards.PutAsync("plan", new("plan", File: await ann.AttachAsync()));
        await ann.WhenAsync(state => state.Unsaved == 2);

        clock.IsHolding = true;
        for (int i = 1; i <= Writes; i++)
        {
            await cards.PutAsync($"{i}", new($"{i}"));
            await ann.WhenAsync(state => state.Unsaved == 2 + i);
        }

        // A few other jobs have a timer of the same length.
        Assert.InRange(clock.Held.Count, 0, Writes / 2);
    }

    /// <summary>Keeps timers of one second from firing, and lists them until they are stopped.</summary>
    private sealed class HoldingClock : TimeProvider
    {
        public bool IsHolding { get; set; }

        public ConcurrentDictionary<ITimer, bool> Held { get; } = [];

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            new Timer(this, base.CreateTimer(callback, state, dueTime, period));

        private sealed class Timer(HoldingClock clock, ITimer inner) : ITimer
        {
            public bool Change(TimeSpan dueTime, TimeSpan period) =>
                clock.IsHolding && dueTime == TimeSpan.FromSeconds(1) ? clock.Held.TryAdd(this, true) : inner.Change(dueTime, period);

            public void Dispose()
            {
                clock.Held.TryRemove(this, out _);
                inner.Dispose();
            }

            public ValueTask DisposeAsync() => inner.DisposeAsync();
        }
    }

    private const int Writes = 20;
}
