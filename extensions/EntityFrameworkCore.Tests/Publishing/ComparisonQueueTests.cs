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
        _queue = new((scope, rows, _, cancel) =>
        {
            var call = new Call(scope, rows, new());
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
        _queue.Request("1", Lane.Change, ChangedRows.Whole());
        var first = await NextAsync();
        Task<bool>[] waiting = [.. Enumerable.Range(0, 100).Select(_ => _queue.CompareAsync("1", Lane.Change, new(), evenIfClosed: false))];
        first.End.SetResult(ComparisonOutcome.Done);

        var second = await NextAsync();
        Assert.DoesNotContain(waiting, task => task.IsCompleted);
        second.End.SetResult(ComparisonOutcome.Done);
        Assert.All(await Task.WhenAll(waiting), Assert.True);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_change_does_not_wait_behind_a_thousand_openings_of_which_only_a_few_run()
    {
        for (int scope = 0; scope < 1000; scope++) _queue.Request($"{scope}", Lane.Opening, ChangedRows.Whole());
        string[] running = [(await NextAsync()).Scope, (await NextAsync()).Scope, (await NextAsync()).Scope];
        Assert.Equal(["0", "1", "2"], running.Order(StringComparer.Ordinal));
        _queue.Request("999", Lane.Change, ChangedRows.Whole());
        Assert.Equal("999", (await NextAsync()).Scope);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_success_of_one_failed_scope_resumes_the_others()
    {
        for (int scope = 0; scope < 20; scope++) _queue.Request($"{scope}", Lane.Change, ChangedRows.Whole());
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
    public async Task The_rows_of_an_unfinished_comparison_join_later_requests_and_a_failure_asks_for_the_whole_scope()
    {
        Request("a");
        var call = await NextAsync();
        Request("b");
        call.End.SetResult(ComparisonOutcome.Postponed);
        call = await NextAsync();
        Assert.Equal(["a", "b"], call.Rows.Keys.Order(StringComparer.Ordinal));
        call.End.SetResult(ComparisonOutcome.Outdated);
        call = await NextAsync();
        Assert.Equal(2, call.Rows.Keys.Count);
        Request("c");
        call.End.SetResult(ComparisonOutcome.Done);
        call = await NextAsync();
        Assert.Equal(["c"], call.Rows.Keys);
        call.End.SetException(new IOException("The database is down."));
        Assert.True((await NextAsync()).Rows.IsWhole);

        void Request(string key) => _queue.Request("1", Lane.Change, ChangedRows.Of([key]));
    }

    [Fact]
    public void Too_many_pending_rows_become_the_whole_scope()
    {
        ChangedRows byKey = new(), byId = new();
        for (int row = 0; row <= ChangedRows.RowsMax; row++)
        {
            Assert.False(byKey.IsWhole || byId.IsWhole);
            byKey.AddKeys([$"{row}"]);
            byId.AddId(null!, $"{row}");
        }
        Assert.True(byKey is { IsWhole: true, Keys.Count: 0 } && byId is { IsWhole: true, Ids.Count: 0 });
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_stop_cancels_the_callers_that_wait()
    {
        var waiting = _queue.CompareAsync("1", Lane.Change, new(), evenIfClosed: true);
        await NextAsync();
        await _stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
    }

    private Task<Call> NextAsync() => _calls.Reader.ReadAsync().AsTask().WaitAsync(Hang.Wait);

    private sealed record Call(string Scope, ChangedRows Rows, TaskCompletionSource<ComparisonOutcome> End);
}
