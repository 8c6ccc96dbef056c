using Hhs.Actors;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Groups;
using Hhs.Model;
using GroupLogs = Hhs.Replicas.GroupLogs;

namespace Hhs.Cluster.Tests.Sealing;

/// <summary>Two processes on PostgreSQL seal a group, while Ann writes through the first and Bob through the second.</summary>
[Trait("Category", "Long")]
public sealed class SealerProcessTests : IAsyncDisposable
{
    private RelayProcesses? _relay;
    private PostgresJournal? _store;
    private Tally? _ann, _bob;

    [Fact(Timeout = Hang.Test)]
    public async Task Each_write_counts_once_without_a_fork_if_the_sealing_node_is_killed_in_a_removal_a_new_base_and_a_call_to_forget()
    {
        var (relay, ann, bob) = await StartAsync();
        await using var eve = await ann.AdmitAsync(relay.AddressOf(1));
        await KillAtAsync(StoreTrap.AtRosterSeal(relay.Server, LogsOf("roster").Single()), () => ann.Group.RemoveAsync(eve.Group.Me, cancel: Cancel));
        await Eventually.Holds(async () => (await bob.Group.MembersAsync(Cancel)).Count == 2, "Eve is removed");

        // More than 1 MiB of transactions makes Ann's device write a base.
        int bases = await ann.CountSealsAsync(EntryKind.Base);
        await KillAtAsync(StoreTrap.AtNewLog(relay.Server, ann.Group.Id, "base/"), async () =>
        {
            for (int page = 0; page < 20; page++) await bob.WritePageAsync();
        });
        await Eventually.Holds(async () => await bob.CountSealsAsync(EntryKind.Base) > bases, "the new base is sealed");

        var chapters = LogsOf("chapter/");
        await KillAtAsync(StoreTrap.AtDrop(relay.Server, chapters[1]), ann.ForgetAsync);
        await DroppedAsync(chapters);
        await AssertNewcomerAgreesAsync();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_sealing_node_that_wakes_up_after_it_was_replaced_causes_no_fork_when_it_begins_a_log_or_drops_one()
    {
        var (relay, ann, _) = await StartAsync();
        await using var eve = await ann.AdmitAsync(relay.AddressOf(1));
        await PauseAtAsync(StoreTrap.AtNewLog(relay.Server, ann.Group.Id, "chapter/"), () => ann.Group.RemoveAsync(eve.Group.Me, cancel: Cancel));

        var chapters = LogsOf("chapter/");
        await PauseAtAsync(StoreTrap.AtDrop(relay.Server, chapters[0]), ann.ForgetAsync);
        await DroppedAsync(chapters);
        await AssertNewcomerAgreesAsync();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var member in new[] { _ann, _bob }.OfType<Tally>()) await member.DisposeAsync();
        _store?.Dispose();
        if (_relay is not null) await _relay.DisposeAsync();
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private async Task<(RelayProcesses Relay, Tally Ann, Tally Bob)> StartAsync()
    {
        _relay = new();
        await _relay.StartAsync();
        _store = PostgresJournal.Open(new() { ConnectionString = _relay.Server.ConnectionString });
        _ann = await Tally.FoundAsync(_relay.AddressOf(0));
        _bob = await _ann.AdmitAsync(_relay.AddressOf(1));
        _ann.KeepWriting();
        _bob.KeepWriting();
        return (_relay, _ann, _bob);
    }

    private Task KillAtAsync(StoreTrap trap, Func<Task> action) => InterruptAsync(trap, action, "KILL", _ => Task.CompletedTask);

    private Task PauseAtAsync(StoreTrap trap, Func<Task> action) => InterruptAsync(trap, action, "STOP", async paused =>
    {
        await Eventually.Holds(() => _relay!.OwnerOf(_ann!.Group.Id) != paused, "the other node has taken the group over");
        await await Task.WhenAny(_ann!.SealedAgainAsync(), _bob!.SealedAgainAsync());
        _relay!.Signal(paused, "CONT");
    });

    // Signals the sealing node while the action holds it in the trap, and waits until the cluster has recovered.
    private async Task InterruptAsync(StoreTrap trap, Func<Task> action, string signal, Func<int, Task> afterwards)
    {
        Task acting;
        int sealer;
        using (trap)
        {
            await _relay!.BothUpAsync();
            acting = action();
            await trap.CaughtAsync();
            sealer = _relay.OwnerOf(_ann!.Group.Id);
            _relay.Signal(sealer, signal);
        }
        await afterwards(sealer);
        await _relay.EndedAsync(sealer);
        await Task.WhenAll(_ann.SealedAgainAsync(), _bob!.SealedAgainAsync());
        try
        {
            await acting;
        }
        catch (HhsException late) when (late.Why.Code == RejectCode.TimedOut)
        {
            // A call waits for only a minute. Its request stays queued, and the test checks the effect.
        }
    }

    private GroupLogs.Listed[] LogsOf(string prefix) =>
        [.. GroupLogs.Of(_store!, _ann!.Group.Id).Where(log => log.Name.StartsWith(prefix, StringComparison.Ordinal)).OrderBy(log => log.Generation)];

    private Task DroppedAsync(GroupLogs.Listed[] chapters) =>
        Eventually.Holds(() => chapters.All(log => _store!.BytesOf(log.Id) == 0), "the relay has dropped the chapters");

    // A newcomer gets everything from the relay's store.
    private async Task AssertNewcomerAgreesAsync()
    {
        await using var newcomer = await _ann!.AdmitAsync(_relay!.AddressOf(1));
        await Tally.AssertOneHistoryAsync(_ann, _bob!, newcomer);
    }
}
