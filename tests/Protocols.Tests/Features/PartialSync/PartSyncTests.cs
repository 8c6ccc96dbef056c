using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Protocols.Sync;
using Hhs.Protocols.Tests.Sync;

namespace Hhs.Protocols.Tests.Parts;

/// <summary>The machine of a part; the test is its peers, with one whole copy behind them.</summary>
public sealed class PartSyncTests
{
    private static readonly SecretKey Key = SecretKey.FromSeed(new byte[SecretKey.SeedBytes]), Other = SecretKey.FromSeed(ContentHash.Of("other"u8).ToBytes());
    private static readonly PeerId Ann = new("ann"), Bob = new("bob");

    private readonly MemoryReplica _entries = MemoryReplica.Fresh();
    private readonly NotesPart _part;
    private readonly PartServer _server = new(Key);
    private readonly ModelCopy _copy;
    private readonly PartSync _sync;
    private readonly List<(PeerId To, ReadOnlyMemory<byte> Message)> _sent = [];
    private readonly Dictionary<PeerId, int> _charges = [];
    private TimeSpan _now;
    private KeyId? _nonsenseOf;   // whose states are none of the object's
    private int _refused;
    private bool _isHistoryLong;   // A full copy then answers each request for entries with "too many".
    private bool _isStoreFull;
    private bool _isDraining = true;

    public PartSyncTests()
    {
        for (int i = 0; i < 100; i++) _entries.Write($"{i:D3}");
        _copy = new(_entries);
        _part = new(_entries.Id, "010", "019");
        _sync = new(_part, new SeededRandom(1), SyncSettings.Default);
    }

    [Fact]
    public void A_partial_copy_sends_nothing_to_peers_without_partial_sync()
    {
        Do(new SyncInput.PeerJoined(Ann, PeerKind.Original, _now));
        Do(new SyncInput.PeerJoined(Bob, PeerKind.Native, _now) { TakesEntries = true });
        Do(new SyncInput.MessageArrived(Bob, BytesOf(new PartMessage.Follow()), _now));
        Pass(TimeSpan.FromHours(1));
        Assert.Empty(_sent);
        Assert.Equal(0, _sync.Peers);
    }

    [Fact]
    public void A_partial_copy_is_downloaded_from_a_trusted_snapshot()
    {
        Join(Ann, Key);
        Answer(Ann);
        Assert.Equal(10, _part.Shown.Count());
        Assert.Equal(_entries.Frontier, _part.Frontier);
        Assert.True(_sync.Progress.IsSynced);
        Assert.Empty(_charges);
    }

    [Fact]
    public void A_peer_that_rejoins_and_reads_nothing_is_sent_a_bounded_amount_until_it_reads()
    {
        Join(Ann, Key);
        Answer(Ann);
        Do(new SyncInput.EntriesAdmitted([_part.Write("015 own")], _now));
        _entries.Write("016 theirs");
        _isDraining = false;
        for (int i = 0; i < 10_000; i++)
        {
            Do(new SyncInput.PeerLeft(Bob, _now));
            Join(Bob, Other);
            Do(new SyncInput.MessageArrived(Bob, BytesOf(_entries.Frontier()), _now));
        }
        int[] lengths = [.. _sent.Where(sent => sent.To == Bob).Select(sent => sent.Message.Length)];
        var unsent = new UnsentMessages(lengths.Sum(), lengths.Length);
        Assert.InRange(unsent.Size, 1, SyncSettings.Default.InFlightBytesPerPeerMax + 4_096);

        _sent.Clear();
        _isDraining = true;
        Do(new SyncInput.Drained(Bob, unsent.Bytes, _now));
        Pass(TimeSpan.FromSeconds(5));

        Assert.Contains(_part.UnconfirmedWrites[0].Hash, EntriesFor(Bob));
        Assert.Contains(_sent, sent => sent.To == Bob && sent.Message.Span.SequenceEqual(BytesOf(new PartMessage.Follow())));
    }

    [Fact]
    public void A_snapshot_signed_by_another_key_than_the_sender_is_ignored_and_penalized()
    {
        Join(Ann, Other);
        Answer(Ann);
        Assert.Null(_part.Base);
        Assert.Equal(10, _charges[Ann]);
    }

    [Fact]
    public void A_snapshot_from_an_untrusted_key_is_ignored_without_a_penalty()
    {
        _part.Liar = Key.KeyId;
        Join(Ann, Key);
        Answer(Ann);
        Assert.Null(_part.Base);
        Assert.Empty(_charges);
    }

    [Fact]
    public void A_peer_that_sends_an_invalid_proof_is_penalized_and_another_peer_is_asked()
    {
        Join(Ann, Key);
        Join(Bob, Key);
        Answer(Ann, claimsOnly: true);
        Answer(Bob, claimsOnly: true);
        Assert.True(PartMessage.TryRead(Assert.Single(_sent, sent => sent.To == Ann).Message, out var asked, out _));
        Do(new SyncInput.MessageArrived(Ann, BytesOf(new PartMessage.Answer(Assert.IsType<PartMessage.Ask>(asked).Number, "nonsense"u8.ToArray())), _now));
        Assert.True(_charges[Ann] >= 10);
        Answer(Bob);
        Assert.Equal(10, _part.Shown.Count());
        Assert.DoesNotContain(Bob, _charges.Keys);
    }

    [Fact]
    public void A_peer_that_sends_invalid_snapshots_is_penalized_and_does_not_block_an_honest_snapshot()
    {
        _nonsenseOf = Other.KeyId;
        Join(Bob, Other);
        Join(Ann, Key);
        var liar = new PartServer(Other);
        // It has a newer state to claim whenever one was refused.
        for (int i = 0; i < 5; i++)
        {
            _entries.Write($"{i} of a liar");
            liar.OnChanged(_now);
            liar.HandleRequest(_copy.Object, _copy.Now, Bob, new PartMessage.Follow(), _now);
            _now += TimeSpan.FromSeconds(1);
            foreach (var (_, message) in liar.BuildIfDue(_copy.Object, _copy.Now, _now)) Do(new SyncInput.MessageArrived(Bob, BytesOf(message), _now));
            Answer(Bob, liar);
        }
        Assert.Null(_part.Base);
        Assert.InRange(_refused, 1, 2);
        Assert.True(_charges[Bob] >= 50);
        Answer(Ann);
        Assert.Equal(10, _part.Shown.Count());
        Assert.DoesNotContain(Ann, _charges.Keys);
    }

    [Fact]
    public void A_partial_copy_sends_its_writes_to_every_peer_and_accepts_only_a_snapshot_that_includes_them()
    {
        Join(Ann, Key);
        Answer(Ann);
        Do(new SyncInput.EntriesAdmitted([_part.Write("015 own")], _now));
        Assert.Equal(1, EntriesSentTo(Ann));
        Join(Bob, Key);
        Assert.Equal(1, EntriesSentTo(Bob));

        // The others write beside it: the part cannot follow that, and their state has not got the entry.
        _entries.Write("016 theirs");
        _entries.Write("017 theirs");
        Do(new SyncInput.MessageArrived(Ann, BytesOf(_entries.Frontier()), _now));
        Claim(Ann);
        Answer(Ann);
        Assert.Contains("015 own", _part.Shown);
        Assert.Single(_part.UnconfirmedWrites);

        var own = _part.UnconfirmedWrites[0];
        _entries.Add(own.Header, own.Payload);
        Claim(Ann);
        Answer(Ann);
        Assert.Equal(["015 own", "016 theirs", "017 theirs"], _part.Shown.Where(note => note.Length > 3));
        Assert.Empty(_part.UnconfirmedWrites);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_partial_copy_forwards_an_entry_from_one_peer_to_the_others_before_its_own_write_on_top(bool haveWrittenBeside)
    {
        Join(Ann, Key);
        Join(Bob, Other);
        Answer(Ann);
        Do(new SyncInput.MessageArrived(Ann, BytesOf(_entries.Frontier()), _now));
        var told = Entry.Make(Literal.Map.Of(("action", "add"), ("element", "016 told here alone")), _entries.Frontier);
        Do(new SyncInput.MessageArrived(Bob, NewsOf(told), _now));
        var own = _part.Write("015 own");
        Do(new SyncInput.EntriesAdmitted([own], _now));
        if (haveWrittenBeside)
        {
            _entries.Write("017 beside it");
            Do(new SyncInput.MessageArrived(Ann, BytesOf(_entries.Frontier()), _now));
        }
        Pass(TimeSpan.FromMinutes(1));
        Assert.Equal([told.Hash, own], EntriesFor(Ann).TakeLast(2));
    }

    [Fact]
    public void A_peer_that_repeats_the_same_large_entry_is_ignored_for_a_while()
    {
        Join(Ann, Key);
        Join(Bob, Other);
        Answer(Ann);
        byte[] same = NewsOf(Entry.Make(Literal.Map.Of(("action", "add"), ("element", new string('a', 900_000))), _entries.Frontier));
        for (int i = 0; i < 100; i++) Do(new SyncInput.MessageArrived(Bob, same, _now));
        var next = Entry.Make(Literal.Map.Of(("action", "add"), ("element", "015 next")), _entries.Frontier);
        Do(new SyncInput.MessageArrived(Bob, NewsOf(next), _now));
        Assert.False(_part.Contains(next.Hash));
        Do(new SyncInput.MessageArrived(Ann, NewsOf(next), _now));
        Assert.True(_part.Contains(next.Hash));
    }

    [Fact]
    public void At_the_peer_limit_of_a_partial_copy_untrusted_peers_that_joined_first_make_room_for_a_trusted_peer()
    {
        for (int i = 0; i < SyncSettings.Default.PeersMax; i++) Join(new($"stranger {i}"), Other);
        Join(Ann, Key);
        Assert.Equal(SyncSettings.Default.PeersMax, _sync.Peers);
        for (int i = 0; i < 3; i++) Pass(TimeSpan.FromSeconds(5));
        Answer(Ann);
        Assert.Equal(10, _part.Shown.Count());

        // It keeps its place, however many come.
        for (int i = 0; i < 100; i++) Join(new($"another {i}"), Other);
        for (int i = 0; i < 20; i++) Pass(TimeSpan.FromSeconds(5));
        _entries.Write("015 news");
        Do(new SyncInput.MessageArrived(Ann, BytesOf(_entries.Frontier()), _now));
        Answer(Ann);
        Assert.Contains("015 news", _part.Shown);
        Assert.Equal(SyncSettings.Default.PeersMax, _sync.Peers);
    }

    [Fact]
    public void Fetching_from_a_trusted_peer_does_not_wait_for_untrusted_peers_that_never_answer()
    {
        Join(Ann, Key);
        Answer(Ann);
        var nowhere = ContentHash.Of("nowhere"u8);
        for (int i = 0; i < 5; i++)
        {
            Join(new($"stranger {i}"), Other);
            Do(new SyncInput.MessageArrived(new($"stranger {i}"), BytesOf(new SyncMessage.NewFrontier(_entries.Id, Position.Of(nowhere))), _now));
        }
        _entries.Write("015 news");
        Do(new SyncInput.MessageArrived(Ann, BytesOf(_entries.Frontier()), _now));
        Answer(Ann);
        Assert.Contains("015 news", _part.Shown);
    }

    [Fact]
    public void A_peer_that_ignored_the_subscription_is_asked_again_as_soon_as_it_sends_a_message()
    {
        Join(Ann, Key);
        Pass(TimeSpan.FromSeconds(5));
        Pass(TimeSpan.FromSeconds(10));
        _sent.Clear();   // nobody has heard it
        _now += TimeSpan.FromSeconds(6);
        Do(new SyncInput.MessageArrived(Ann, BytesOf(_entries.Frontier()), _now));
        Answer(Ann);
        Assert.Equal(10, _part.Shown.Count());
    }

    [Fact]
    public void Refusing_one_of_many_pending_entries_allocates_little_memory()
    {
        Join(Ann, Key);
        Answer(Ann);
        Entry[] bad = [.. Enumerable.Range(0, 4_000).Select(i => Entry.Make($"{i}", _entries.Frontier))];
        var news = new JsonBuffer();
        EntriesWriter.WriteAnnouncement(_entries.Frontier, [.. bad.Select(entry => new EntryText(entry.Header, JsonText.Write(entry.Payload)))], news);
        Assert.Equal(bad.Length, _sync.Advance(new SyncInput.MessageArrived(Ann, news.Written.ToArray(), _now)).OfType<SyncEffect.Offer>().Sum(offer => offer.Entries.Count));
        long start = GC.GetAllocatedBytesForCurrentThread();
        foreach (var entry in bad) _sync.Advance(new SyncInput.EntryRefused(entry.Hash, new(RejectCode.InvalidOperation, "none"), _now));
        Assert.InRange((GC.GetAllocatedBytesForCurrentThread() - start) / bad.Length, 0, 4_000);   // 100,000 if each has all others copied
    }

    [Fact]
    public void A_partial_copy_that_was_announced_an_old_head_is_synced_once_it_hears_the_real_heads()
    {
        Join(Ann, Key);
        Announce(Ann, _entries.HeaderAt(10).Hash);   // the first stage of a long history
        _isHistoryLong = true;
        Answer(Ann);
        Assert.Equal(10, _part.Shown.Count());
        Assert.False(_sync.Progress.IsSynced);   // The old head may as well be a new one.
        Announce(Ann, _entries.Frontier);
        Assert.True(_sync.Progress.IsSynced);
    }

    [Fact]
    public void A_partial_copy_that_is_too_far_behind_to_fetch_the_entries_is_not_synced_until_the_next_snapshot()
    {
        Join(Ann, Key);
        Answer(Ann);
        _entries.Write("015 news");
        _isHistoryLong = true;
        Announce(Ann, _entries.Frontier);
        Answer(Ann);
        Pass(TimeSpan.FromMinutes(1));
        Assert.False(_sync.Progress.IsSynced);
        Claim(Ann);
        Answer(Ann);
        Assert.Contains("015 news", _part.Shown);
        Assert.True(_sync.Progress.IsSynced);
    }

    [Fact]
    public void A_partial_copy_is_synced_after_a_peer_has_left_whose_entry_it_could_not_apply()
    {
        Join(Ann, Key);
        Answer(Ann);
        Join(Bob, Other);
        var beside = Entry.Make(Literal.Map.Of(("action", "add"), ("element", "015 beside")), Position.Of(_entries.HeaderAt(10).Hash));
        Announce(Bob, beside.Hash);
        Respond(Bob, [beside]);
        Do(new SyncInput.PeerLeft(Bob, _now));
        Assert.True(_sync.Progress.IsSynced);
    }

    [Theory]
    [InlineData(99, true)]
    [InlineData(100, false)]
    public void A_trusted_peer_with_other_heads_is_ahead_only_if_its_snapshot_is_not_smaller(int notes, bool isSynced)
    {
        Join(Ann, Key);
        Answer(Ann);
        var theirs = MemoryReplica.Fresh();
        for (int i = 0; i < notes; i++) theirs.Write(i < 99 ? $"{i:D3}" : "another last note");
        Join(Bob, Other);
        var head = new StateHead(_entries.Id, "test", theirs.Frontier, theirs.Count, default(ContentHash));
        Do(new SyncInput.MessageArrived(Bob, BytesOf(new PartMessage.Claim(SignedSnapshot.Make(head, Other))), _now));
        Announce(Bob, theirs.Frontier);
        Respond(Bob, [], remaining: 2_048);
        Assert.Equal((isSynced, false), (_sync.Progress.IsSynced, _sync.Progress.IsUnderWay));
    }

    [Fact]
    public void A_partial_copy_is_not_synced_while_it_waits_to_repeat_an_unanswered_request()
    {
        Join(Ann, Key);
        Answer(Ann);
        _entries.Write("015 news");
        Announce(Ann, _entries.Frontier);
        _sent.Clear();
        Pass(SyncSettings.Default.RequestTimeout);
        Assert.False(_sync.Progress.IsSynced);
        Pass(SyncSettings.Default.BackOffMax);
        Answer(Ann);
        Assert.Contains("015 news", _part.Shown);
        Assert.True(_sync.Progress.IsSynced);
    }

    [Fact]
    public void A_partial_copy_that_dropped_an_announcement_unread_asks_for_the_snapshot_and_is_synced_again()
    {
        Join(Ann, Key);
        Answer(Ann);
        byte[] same = NewsOf(Entry.Make(Literal.Map.Of(("action", "add"), ("element", new string('a', 900_000))), _entries.Frontier));
        for (int i = 0; i < 100; i++) Do(new SyncInput.MessageArrived(Ann, same, _now));
        Assert.False(_sync.Progress.IsSynced);
        Pass(TimeSpan.FromSeconds(5));
        Answer(Ann);
        Assert.True(_sync.Progress.IsSynced);
    }

    [Fact]
    public void A_snapshot_that_could_not_be_stored_is_retried_although_the_timer_fires_early()
    {
        _isStoreFull = true;
        Join(Ann, Key);
        Answer(Ann);
        Assert.Null(_part.Base);
        var effects = _sync.Advance(new SyncInput.TimerFired(new(SyncTimerKind.Fetch), _now + TimeSpan.FromMilliseconds(400)));
        Assert.Contains(new SyncEffect.ArmTimer(new(SyncTimerKind.Fetch), TimeSpan.FromMilliseconds(600)), effects);
    }

    private void Announce(PeerId peer, ContentHash head) => Announce(peer, Position.Of(head));

    private void Announce(PeerId peer, Position heads) =>
        Do(new SyncInput.MessageArrived(peer, BytesOf(new SyncMessage.NewFrontier(_entries.Id, heads)), _now));

    // Answers the last request for entries.
    private void Respond(PeerId peer, Entry[] entries, int remaining = 0)
    {
        Assert.True(SyncMessage.TryDecode(_sent.Last(sent => sent.To == peer).Message.Span, out var request, out _));
        Respond(peer, Assert.IsType<SyncMessage.HeaderRequest>(request), entries, remaining);
    }

    private void Respond(PeerId peer, SyncMessage.HeaderRequest request, Entry[] entries, int remaining)
    {
        var response = new JsonBuffer();
        EntriesWriter.WriteResponse(request.RequestId, remaining, [.. entries.Select(one => new EntryText(one.Header, JsonText.Write(one.Payload)))], response);
        Do(new SyncInput.MessageArrived(peer, response.Written.ToArray(), _now));
    }

    private void Join(PeerId peer, SecretKey key) => Do(new SyncInput.PeerJoined(peer, PeerKind.Native, _now) { TakesEntries = true, TakesParts = true, KeyId = key.KeyId });

    private int EntriesSentTo(PeerId peer) => EntriesFor(peer).Count();

    private IEnumerable<ContentHash> EntriesFor(PeerId peer) => _sent.Where(sent => sent.To == peer)
        .SelectMany(sent => EntriesMessage.TryOpen(sent.Message, out var run, out _) && run.TryRead(out var entries, out _, out _) ? entries.Select(one => one.Entry.Hash) : []);

    private static byte[] NewsOf(Entry entry)
    {
        var news = new JsonBuffer();
        EntriesWriter.WriteAnnouncement([entry.Hash], [new(entry.Header, JsonText.Write(entry.Payload))], news);
        return news.Written.ToArray();
    }

    private void Claim(PeerId peer)
    {
        _server.OnChanged(_now);
        _now += TimeSpan.FromSeconds(1);
        foreach (var (_, message) in _server.BuildIfDue(_copy.Object, _copy.Now, _now)) Do(new SyncInput.MessageArrived(peer, BytesOf(message), _now));
    }

    // As a whole replica does, until nothing is asked any more.
    private void Answer(PeerId peer, bool claimsOnly = false) => Answer(peer, _server, claimsOnly);

    private void Answer(PeerId peer, PartServer server, bool claimsOnly = false)
    {
        while (_sent.FindIndex(sent => sent.To == peer && (!claimsOnly || sent.Message.Span[1] == 1)) is >= 0 and var at)
        {
            var bytes = _sent[at].Message;
            _sent.RemoveAt(at);
            if (PartMessage.TryRead(bytes, out var question, out _))
            {
                (PeerId To, PartMessage Message)[] told = [.. server.HandleRequest(_copy.Object, _copy.Now, peer, question, _now), .. server.BuildIfDue(_copy.Object, _copy.Now, _now)];
                foreach (var (to, message) in told) Do(new SyncInput.MessageArrived(to, BytesOf(message), _now));
            }
            else if (SyncMessage.TryDecode(bytes.Span, out var message, out _) && message is SyncMessage.HeaderRequest walk)
            {
                if (_isHistoryLong)
                {
                    Respond(peer, walk, [], remaining: walk.MaxHeaders);
                    continue;
                }
                int[] entries = HistoryTraversal.Difference(_entries, walk.Start, walk.Limits, [], walk.MaxHeaders);
                var answer = new JsonBuffer();
                EntriesWriter.WriteResponse(walk.RequestId, 0, [.. entries.Order().Select(entry => _entries.HeaderAt(entry)).Select(header => new EntryText(header, _entries.TryReadPayload(header.Hash, out var json) ? json : default))], answer);
                Do(new SyncInput.MessageArrived(peer, answer.Written.ToArray(), _now));
            }
        }
    }

    private void Pass(TimeSpan time)
    {
        _now += time;
        Do(new SyncInput.TimerFired(new(SyncTimerKind.Fetch), _now));
        Do(new SyncInput.TimerFired(new(SyncTimerKind.KeepAlive), _now));
    }

    private void Do(SyncInput input)
    {
        foreach (var effect in _sync.Advance(input))
        {
            switch (effect)
            {
                case SyncEffect.BaseMoved(var claim, _, _) when claim.Author.KeyId == _nonsenseOf:
                    _refused++;
                    Do(new SyncInput.EntryRefused(claim.Head.Root, new(RejectCode.InvalidOperation, "no state of the object"), _now));
                    break;
                case SyncEffect.BaseMoved(var claim, _, _) when _isStoreFull: Do(new SyncInput.EntryDeferred(claim.Head.Root, _now)); break;
                case SyncEffect.BaseMoved(var claim, var ranges, var own): Do(_part.TryMove(claim, ranges, own) ? new SyncInput.EntriesAdmitted([], _now) : new SyncInput.EntryDeferred(claim.Head.Root, _now)); break;
                case SyncEffect.Misbehaved(var peer, _, var charge): _charges[peer] = _charges.GetValueOrDefault(peer) + charge; break;
                case SyncEffect.Offer(_, var entries):
                    foreach (var entry in entries) Do(_part.TryAdmit(entry) ? new SyncInput.EntriesAdmitted([entry.Hash], _now) : new SyncInput.EntryDeferred(entry.Hash, _now));
                    break;
                case SyncEffect.Send(var to, var message):
                    _sent.Add((to, message));
                    if (_isDraining) Do(new SyncInput.Drained(to, message.Length, _now));
                    break;
            }
        }
    }

    private static byte[] BytesOf(PartMessage message)
    {
        var buffer = new JsonBuffer();
        message.Write(buffer);
        return buffer.Written.ToArray();
    }

    private static byte[] BytesOf(SyncMessage message)
    {
        var buffer = new JsonBuffer();
        message.Write(buffer);
        return buffer.Written.ToArray();
    }
}
