using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;

namespace Hhs.Actors.Tests.Transport;

/// <summary>The race between the addresses of a name. No socket is opened: the test ends attempts and head starts itself.</summary>
public sealed class HappyEyeballsTests
{
    private static readonly IPAddress Six = IPAddress.Parse("2001:db8::1"), OtherSix = IPAddress.Parse("2001:db8::2"), Four = IPAddress.Parse("192.0.2.7");

    private readonly Channel<Attempt> _attempts = Channel.CreateUnbounded<Attempt>();
    private readonly Channel<TaskCompletionSource> _headStarts = Channel.CreateUnbounded<TaskCompletionSource>();

    private sealed record Attempt(IPAddress Address, TaskCompletionSource<MemoryStream> Outcome);

    [Fact(Timeout = Hang.Test)]
    public async Task After_the_head_start_the_other_address_family_is_tried_and_the_losing_attempt_is_cancelled()
    {
        var race = RaceAsync([Six, OtherSix, Four], Cancel);
        var silent = await NextAsync();
        var headStart = await _headStarts.Reader.ReadAsync(Cancel);
        Assert.Equal((Six, 0), (silent.Address, _attempts.Reader.Count));
        headStart.SetResult();
        var second = await NextAsync();
        Assert.Equal(Four, second.Address);
        using var made = new MemoryStream();
        second.Outcome.SetResult(made);
        Assert.Same(made, await race);
        Assert.Equal((true, true, 0), (made.CanRead, silent.Outcome.Task.IsCanceled, _attempts.Reader.Count));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_failed_attempt_starts_the_next_at_once_and_connection_refused_is_the_reported_error()
    {
        var race = RaceAsync([Six, OtherSix, Four], Cancel);
        foreach (var why in (SocketError[])[SocketError.NetworkUnreachable, SocketError.ConnectionRefused, SocketError.NetworkUnreachable])
            (await NextAsync()).Outcome.SetException(new SocketException((int)why));
        Assert.Equal(SocketError.ConnectionRefused, (await Assert.ThrowsAsync<SocketException>(() => race)).SocketErrorCode);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task When_IPv4_and_IPv6_dials_race_the_connection_that_succeeds_second_is_closed()
    {
        using MemoryStream late = new(), won = new();
        var made = await HappyEyeballs.RaceAsync([Six, Four], (address, cancel) =>
        {
            if (address.Equals(Four)) return Task.FromResult(won);
            var outcome = new TaskCompletionSource<MemoryStream>();
            cancel.Register(() => outcome.SetResult(late));
            return outcome.Task;
        }, () => Task.CompletedTask, Cancel);
        Assert.Same(won, made);
        Assert.False(late.CanRead);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Cancelling_the_dial_cancels_all_attempts()
    {
        using var deadline = new CancellationTokenSource();
        var race = RaceAsync([Six, Four], deadline.Token);
        var first = await NextAsync();
        await deadline.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => race);
        Assert.Equal((true, 0), (first.Outcome.Task.IsCanceled, _attempts.Reader.Count));
    }

    private Task<MemoryStream> RaceAsync(IPAddress[] addresses, CancellationToken cancel) => HappyEyeballs.RaceAsync(addresses, (address, given) =>
    {
        var attempt = new Attempt(address, new());
        given.Register(() => attempt.Outcome.TrySetCanceled(given));
        _attempts.Writer.TryWrite(attempt);
        return attempt.Outcome.Task;
    }, () =>
    {
        var over = new TaskCompletionSource();
        _headStarts.Writer.TryWrite(over);
        return over.Task;
    }, cancel);

    private ValueTask<Attempt> NextAsync() => _attempts.Reader.ReadAsync(Cancel);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;
}
