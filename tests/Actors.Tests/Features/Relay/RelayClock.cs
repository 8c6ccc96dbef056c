using System.Text;
using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Relay;

/// <summary>A relay's clock, which stands still until a test moves it.</summary>
internal sealed class RelayClock : TimeProvider
{
    private long _days;

    public override DateTimeOffset GetUtcNow() => DateTimeOffset.UnixEpoch + TimeSpan.FromDays(20_000 + Interlocked.Read(ref _days));

    public void Jump(int days) => Interlocked.Add(ref _days, days);

    /// <summary>Moves the clock at once, and returns when the relay with that store has read it.</summary>
    public async Task JumpAsync(IJournal store, int days)
    {
        await WhenReadAsync(store);
        Jump(days);
        await WhenReadAsync(store);
    }

    /// <summary>Lets the relay with that store run for some days. Give it a short <c>SweepEvery</c>, because it must read the clock on each day.</summary>
    public async Task RunAsync(IJournal store, int days)
    {
        for (int day = 0; day < days; day++) await JumpAsync(store, days: 1);
    }

    private Task WhenReadAsync(IJournal store) => Eventually.Holds(
        () => store.TryGetSetting(StoreKeys.Retention + "relay", out var marks)
            && Encoding.UTF8.GetString(marks.Span).EndsWith($" {GetUtcNow().UtcTicks}", StringComparison.Ordinal),
        "the relay has read the clock");
}
