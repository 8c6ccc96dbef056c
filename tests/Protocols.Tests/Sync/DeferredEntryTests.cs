using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Protocols.Sync;
using Hhs.Protocols.Tests.Wire;

namespace Hhs.Protocols.Tests.Sync;

/// <summary>Entries that cannot be judged before another object has grown: how long, and in what room, they are kept.</summary>
public class DeferredEntryTests
{
    private const int EntryBytes = 1_000;

    private readonly MemoryReplica _copy = MemoryReplica.Fresh();
    private readonly WaitingEntriesBudget _ofAll = new(50 * EntryBytes);

    [Fact]
    public void A_full_buffer_of_entries_waiting_for_another_object_evicts_those_of_the_peer_that_sent_most()
    {
        var host = Host(10);
        PeerId greedy = host.Join("greedy", takesEntries: true), modest = host.Join("modest", takesEntries: true);
        for (int i = 0; i < 9; i++) Bring(host, greedy, Late());
        var its = Late();
        for (int i = 0; i < 3; i++) Bring(host, modest, its = Late());
        Bring(host, greedy, Late());
        host.Offered.Clear();
        host.Do(new SyncInput.RetryDeferred(host.Now));
        Assert.Contains(its, host.Offered.Select(e => e.Hash));
        Assert.Equal(4, host.Offered.Count);   // three of the modest one, and what came of the greedy one after it had given way
        Assert.Empty(host.Charges);
    }

    [Fact]
    public void Entries_waiting_for_another_object_that_did_not_fit_the_buffer_are_requested_again_on_retry()
    {
        var host = Host(3);
        var peer = host.Join("a", takesEntries: true);
        for (int i = 0; i < 6; i++) Bring(host, peer, Late());
        Assert.Equal(6, host.Sync.PendingEntries);
        Assert.Empty(Asked(host, peer));
        host.Judge = null;
        host.Do(new SyncInput.RetryDeferred(host.Now));
        Assert.Equal(1 + 3, host.Replica.Count);
        Assert.Equal(3, Assert.Single(Asked(host, peer)).Start.Count);
    }

    [Fact]
    public void An_entry_waiting_for_another_object_is_evicted_after_ten_minutes_and_is_requested_again_on_retry()
    {
        var host = Host(10);
        var peer = host.Join("a", takesEntries: true);
        Bring(host, peer, Late());
        Assert.False(host.Sync.IsIdle);
        host.Pass(TimeSpan.FromMinutes(11));
        host.Sent(peer);
        host.Hear(peer, EntriesMessageTests.News(_copy.Frontier, []));
        Assert.Empty(Asked(host, peer));
        Assert.True(host.Sync.IsIdle);
        host.Do(new SyncInput.RetryDeferred(host.Now));
        Assert.Single(Asked(host, peer));
    }

    [Fact]
    public void Entries_waiting_for_another_object_are_dropped_within_two_minutes_after_their_sender_leaves()
    {
        var host = Host(10);
        var peer = host.Join("a", takesEntries: true);
        Bring(host, peer, Late());
        host.Leave(peer);
        Assert.False(host.Sync.IsIdle);
        host.Pass(TimeSpan.FromMinutes(2));
        Assert.True(host.Sync.IsIdle);
    }

    [Fact]
    public void Objects_share_one_budget_for_entries_waiting_for_another_object_and_a_closed_object_releases_its_share()
    {
        Host one = Host(40), other = Host(40);
        PeerId a = one.Join("a", takesEntries: true), b = other.Join("b", takesEntries: true);
        for (int i = 0; i < 40; i++) Bring(one, a, Late());
        for (int i = 0; i < 20; i++) Bring(other, b, Late());
        Assert.Equal((40, 10), (Kept(one), Kept(other)));
        one.Sync.Release();
        for (int i = 0; i < 20; i++) Bring(other, b, Late());
        Assert.Equal(30, Kept(other));
        other.Sync.Release();
        Assert.True(_ofAll.TryReserve(50 * EntryBytes));
    }

    [Fact]
    public void Descendants_of_an_entry_waiting_for_another_object_are_not_buffered_and_are_fetched_after_its_admission()
    {
        var host = Host(10);
        var peer = host.Join("a", takesEntries: true);
        var late = Late();
        Bring(host, peer, late);
        var at = Position.Of(late);
        for (int i = 0; i < 50; i++) Bring(host, peer, (at = Position.Of(_copy.Write(new string('x', 20_000) + i, at).Hash))[0]);
        Assert.Equal(0, host.Sync.PendingPayloadBytes);
        Assert.Empty(Asked(host, peer));
        host.Judge = null;
        host.Do(new SyncInput.RetryDeferred(host.Now));
        var asked = Assert.Single(Asked(host, peer));
        host.Hear(peer, EntriesMessageTests.Answer(asked.RequestId, 0, EntriesMessageTests.TextsOf(_copy, 1)));
        Assert.Equal(_copy.Count, host.Replica.Count);
        Assert.Empty(host.Charges);
    }

    [Fact]
    public void A_peer_that_writes_on_top_of_an_entry_waiting_for_another_object_is_asked_rarely_until_that_entry_is_admitted()
    {
        var host = Host(10);
        var peer = host.Join("a", takesEntries: true);
        var late = Late();
        Bring(host, peer, late);
        int walks = 0;
        for (int seconds = 0; seconds < 60; seconds++)
        {
            _copy.Write($"{seconds}");
            host.Hear(peer, EntriesMessageTests.News(_copy.Frontier, []));
            foreach (var ask in Asked(host, peer))
            {
                host.Hear(peer, EntriesMessageTests.Answer(ask.RequestId, 0, EntriesMessageTests.TextsOf(_copy, 2)));
                walks++;
            }
            host.Pass(TimeSpan.FromSeconds(1));
        }
        Assert.InRange(walks, 2, 10);
        host.Judge = null;
        host.Do(new SyncInput.RetryDeferred(host.Now));
        host.Pass(TimeSpan.FromMilliseconds(10));   // it has just been tried in vain
        host.Hear(peer, EntriesMessageTests.Answer(Assert.Single(Asked(host, peer)).RequestId, 0, EntriesMessageTests.TextsOf(_copy, 2)));
        Assert.Equal(_copy.Count, host.Replica.Count);
        Assert.Empty(host.Charges);
    }

    private Host Host(int entries)
    {
        var host = new Host(settings: SyncSettings.Default with { WaitingBytesMax = entries * EntryBytes }, waitingRoom: _ofAll);
        host.Judge = entry => host.Replica.Contains(entry.Hash) ? null : entry.Header.PrevEntryHashes.All(host.Replica.Contains) ? new SyncInput.EntryDeferred(entry.Hash, host.Now) : null;
        return host;
    }

    // Each takes just as much as a test reckons with.
    private ContentHash Late()
    {
        string text = $"{_copy.Count:D4}";
        int beside = JsonText.Write(Literal.Map.Of(("action", "add"), ("element", text))).Length;
        return _copy.Write(text + new string('x', EntryBytes - beside - 150 - 32), Position.Of(_copy.Id)).Hash;
    }

    private void Bring(Host host, PeerId peer, ContentHash entry)
    {
        Assert.True(_copy.TryIndex(entry, out int index));
        host.Hear(peer, EntriesMessageTests.News(_copy.Frontier, EntriesMessageTests.TextsOf(_copy, index)[..1]));
    }

    private static int Kept(Host host)
    {
        host.Offered.Clear();
        host.Pass(SyncSettings.Default.KeepAliveEvery);
        return host.Offered.DistinctBy(e => e.Hash).Count();
    }

    private static List<SyncMessage.HeaderRequest> Asked(Host host, PeerId peer) => [.. host.Sent(peer).OfType<SyncMessage.HeaderRequest>()];
}
