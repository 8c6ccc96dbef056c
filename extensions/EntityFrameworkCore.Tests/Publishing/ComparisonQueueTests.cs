using System.Threading.Channels;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.EntityFrameworkCore.Tests.Publishing;

/// <summary>The queue merges requests, loses none, and keeps its lanes apart.</summary>
public sealed class ComparisonQueueTests : IDisposable
{
    private readonly Channel<Call> _calls = Channel.CreateUnbounded<Call>();
    private readonly ServiceProvider _services = new ServiceCollection().AddLogging().BuildServiceProvider();
    private readonly CancellationTokenSource _stop = new();
    private readonly ComparisonQueue _queue;

    public ComparisonQueueTests()
    {
        var family = new RowFamily(new("carers", typeof(CareDb), IdFormat.Of(typeof(int))!, _ => null), _services);
        _queue = new((scope, _, cancel) =>
        {
            var call = new Call(scope, new());
            _calls.Writer.TryWrite(call);
            return call.End.Task.WaitAsync(cancel);
        }, new(family));
        _ = _queue.RunAsync(_stop.Token);
    }

    public void Dispose()
    {
        _stop.Cancel();
        _services.Dispose();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Requests_during_a_comparison_cause_exactly_one_more()
    {
        _queue.Request("1", Lane.Change);
        var first = await NextAsync();
        Task<bool>[] waiting = [.. Enumerable.Range(0, 100).Select(_ => _queue.CompareAsync("1", Lane.Change, evenIfClosed: false))];
        first.End.SetResult(ComparisonOutcome.Done);

        var second = await NextAsync();
        Assert.DoesNotContain(waiting, task => task.IsCompleted);
        second.End.SetResult(ComparisonOutcome.Done);
        Assert.All(await Task.WhenAll(waiting), Assert.True);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_change_does_not_wait_behind_a_thousand_openings_of_which_only_a_few_run()
    {
        for (int scope = 0; scope < 1000; scope++) _queue.Request($"{scope}", Lane.Opening);
        string[] running = [(await NextAsync()).Scope, (await NextAsync()).Scope, (await NextAsync()).Scope];
        Assert.Equal(["0", "1", "2"], running.Order(StringComparer.Ordinal));
        _queue.Request("999", Lane.Change);
        Assert.Equal("999", (await NextAsync()).Scope);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_success_of_one_failed_scope_resumes_the_others()
    {
        for (int scope = 0; scope < 20; scope++) _queue.Request($"{scope}", Lane.Change);
        HashSet<string> failed = [];
        while (failed.Count < 20)
        {
            var call = await NextAsync();
            failed.Add(call.Scope);
            call.End.SetException(new IOException("The database is down."));
        }
        while (failed.Count > 0)
        {
            var call = await NextAsync();
            Assert.True(failed.Remove(call.Scope));
            call.End.SetResult(ComparisonOutcome.Done);
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_stop_cancels_the_callers_that_wait()
    {
        var waiting = _queue.CompareAsync("1", Lane.Change, evenIfClosed: true);
        await NextAsync();
        await _stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
    }

    private Task<Call> NextAsync() => _calls.Reader.ReadAsync().AsTask().WaitAsync(Hang.Wait);

    private sealed record Call(string Scope, TaskCompletionSource<ComparisonOutcome> End);
}
