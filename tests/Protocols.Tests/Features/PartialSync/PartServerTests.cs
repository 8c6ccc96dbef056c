using System.Text;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Protocols.Tests.Sync;

namespace Hhs.Protocols.Tests.Parts;

public sealed class PartServerTests
{
    private static readonly PeerId Ann = new("ann"), Bob = new("bob");
    private static readonly SecretKey Key = SecretKey.FromSeed(new byte[SecretKey.SeedBytes]);

    private readonly MemoryReplica _entries = MemoryReplica.Fresh();
    private readonly ModelCopy _copy;
    private readonly PartServer _server = new(Key);
    private TimeSpan _now;

    public PartServerTests() => _copy = new(_entries);

    [Fact]
    public void No_snapshot_is_built_while_there_are_no_subscribers()
    {
        _entries.Write("a");
        _server.OnChanged(_now);
        Assert.Null(_server.NextAt);
        _now += TimeSpan.FromMinutes(1);
        Assert.Empty(_server.BuildIfDue(_copy.Object, _copy.Now, _now));
    }

    [Fact]
    public void A_subscriber_gets_a_snapshot_at_once_and_a_new_one_after_writes_pause_or_after_two_seconds()
    {
        var first = Follow(Ann);
        Assert.Equal(_entries.Frontier, first.Head.Tips);
        Assert.Equal(Key.KeyId, first.Author.KeyId);

        Write("a");
        Assert.Equal(_now + TimeSpan.FromMilliseconds(200), _server.NextAt);
        for (int i = 0; i < 19; i++)
        {
            _now += TimeSpan.FromMilliseconds(100);
            Assert.Empty(_server.BuildIfDue(_copy.Object, _copy.Now, _now));
            Write($"b{i}");
        }
        _now += TimeSpan.FromMilliseconds(100);
        var (to, message) = Assert.Single(_server.BuildIfDue(_copy.Object, _copy.Now, _now));
        Assert.Equal(Ann, to);
        Assert.Equal(21, Assert.IsType<PartMessage.Claim>(message).Snapshot.Head.Entries);
        Assert.Null(_server.NextAt);

        Assert.Equal(21, Follow(Bob).Head.Entries);
        _server.Unsubscribe(Ann);
        Write("c");
        _now += TimeSpan.FromSeconds(1);
        Assert.Equal(Bob, Assert.Single(_server.BuildIfDue(_copy.Object, _copy.Now, _now)).To);
    }

    [Fact]
    public void Requests_are_answered_while_a_large_snapshot_is_being_built()
    {
        for (int i = 0; i < 20_000; i++) _entries.Write($"{i:D5}");
        Assert.Empty(_server.HandleRequest(_copy.Object, _copy.Now, Ann, new PartMessage.Follow(), _now));
        Assert.Equal(TimeSpan.Zero, _server.NextAt);
        Assert.Empty(_server.BuildIfDue(_copy.Object, _copy.Now, _now));
        Assert.IsType<PartMessage.Decline>(Ask(new PartMessage.Ask(1, default, Notes.Collection, StateRange.All)));
        Write("later");
        Assert.Empty(_server.HandleRequest(_copy.Object, _copy.Now, Bob, new PartMessage.Follow(), _now));
        IReadOnlyList<(PeerId To, PartMessage Message)> told = [];
        while (told.Count == 0) told = _server.BuildIfDue(_copy.Object, _copy.Now, _now);
        Assert.Equal([Ann, Bob], told.Select(one => one.To));
        Assert.Equal(20_001, Assert.IsType<PartMessage.Claim>(told[0].Message).Snapshot.Head.Entries);
        Assert.Equal(_now + TimeSpan.FromMilliseconds(200), _server.NextAt);

        Write("later yet");
        _server.Unsubscribe(Ann);
        _server.Unsubscribe(Bob);
        Assert.Null(_server.NextAt);
    }

    [Fact]
    public void Resubscribing_repeatedly_does_not_make_snapshots_build_sooner_or_more_often()
    {
        for (int i = 0; i < 20_000; i++) _entries.Write($"{i:D5}");
        _server.RecordDuration(TimeSpan.FromSeconds(1), _now);
        for (int i = 0; i < 1_000; i++)
        {
            Assert.Empty(_server.HandleRequest(_copy.Object, _copy.Now, Ann, new PartMessage.Follow(), _now));
            Assert.Equal(TimeSpan.FromSeconds(10), _server.NextAt);
            Assert.Empty(_server.HandleRequest(_copy.Object, _copy.Now, Ann, new PartMessage.Stands(Position.Empty), _now));
        }
        _now += TimeSpan.FromSeconds(10);
        int pieces = 0;
        for (IReadOnlyList<(PeerId, PartMessage)> told = []; told.Count == 0; pieces++)
        {
            _server.Unsubscribe(Ann);
            Assert.Empty(_server.HandleRequest(_copy.Object, _copy.Now, Ann, new PartMessage.Follow(), _now));
            told = _server.BuildIfDue(_copy.Object, _copy.Now, _now);
        }
        Assert.InRange(pieces, 2, 20);
        _server.Unsubscribe(Ann);
        Assert.Equal(20_001, Follow(Ann).Head.Entries);
        Assert.Null(_server.NextAt);
    }

    [Fact]
    public void After_a_slow_snapshot_build_the_next_build_waits_ten_times_as_long()
    {
        Follow(Ann);
        Write("a");
        _now += TimeSpan.FromSeconds(1);
        Assert.Single(_server.BuildIfDue(_copy.Object, _copy.Now, _now));
        _server.RecordDuration(TimeSpan.FromSeconds(3), _now);
        _server.RecordDuration(TimeSpan.Zero, _now);   // a timer that came too early
        Write("b");
        Assert.Equal(_now + TimeSpan.FromSeconds(30), _server.NextAt);
        _now += TimeSpan.FromSeconds(29);
        Assert.Empty(_server.BuildIfDue(_copy.Object, _copy.Now, _now));
        _now += TimeSpan.FromSeconds(1);
        Assert.Single(_server.BuildIfDue(_copy.Object, _copy.Now, _now));
    }

    [Fact]
    public void A_slow_first_snapshot_does_not_delay_the_second()
    {
        Follow(Ann);
        _now += TimeSpan.FromMinutes(1);
        _server.RecordDuration(TimeSpan.FromMinutes(1), _now);
        Write("a");
        Assert.Equal(_now + TimeSpan.FromMilliseconds(200), _server.NextAt);
    }

    [Fact]
    public void A_large_range_with_long_values_is_downloaded_completely_in_several_responses()
    {
        for (int i = 0; i < 4_000; i++) _entries.Write($"{i:D5}");
        for (int i = 0; i < 9; i++) _entries.Write($"{1_000 + i:D5}*{60_000 + i}");
        var head = Follow(Ann).Head;
        WantedRange[] wishes =
        [
            new(Notes.Collection, IsKeyed: true, new StateRange.Keys("00900"u8.ToArray(), "03600"u8.ToArray())),
            new(Notes.Collection, IsKeyed: true, StateRange.All), new(Notes.Ordered, IsKeyed: false, new StateRange.Last(3_005)),
            new(Notes.Ordered, IsKeyed: false, new StateRange.Places(995, 20)),
            new(Notes.Collection, IsKeyed: true, new StateRange.Keys("x"u8.ToArray(), "y"u8.ToArray())),
            new(Notes.Ordered, IsKeyed: false, new StateRange.Places(9_000, 5)),
            new("none", IsKeyed: true, StateRange.All), new("none", IsKeyed: true, new StateRange.Keys("a"u8.ToArray(), "b"u8.ToArray())),
        ];
        string[] all = [.. _entries.Entries.Select(entry => _copy.PayloadOf(entry).Text("element")).OfType<string>().Order(StringComparer.Ordinal)];
        string[][] wanted = [[.. all.Where(note => string.CompareOrdinal(note, "00900") >= 0 && string.CompareOrdinal(note, "03600") <= 0)], all, all[^3_005..], all[995..1_015], [], [], [], []];
        int[] before = [900, 0, all.Length - 3_005, 995, all.Length, all.Length, 0, 0];
        for (int i = 0; i < wishes.Length; i++)
        {
            var (part, pieces) = Take(head, wishes[i]);
            Assert.Equal(wanted[i].Select(note => Encoding.UTF8.GetString(Notes.ItemOf(note).Value.Span)), part.Items.Select(item => Encoding.UTF8.GetString(item.Value.Span)));
            Assert.Equal(before[i], part.Before);
            Assert.Equal(wishes[i].Collection == "none" ? 0 : all.Length, part.Size);
            Assert.True(pieces < 12, $"{pieces} pieces for {wishes[i]}");
        }
    }

    [Fact]
    public void An_old_snapshot_is_kept_while_it_is_queried_and_requests_are_declined_after_its_eviction()
    {
        _entries.Write("a");
        var old = Follow(Ann).Head;
        var own = _entries.Frontier[0];
        for (int i = 0; i < 10; i++)
        {
            Write($"b{i}");
            _now += TimeSpan.FromSeconds(1);
            Assert.Single(_server.BuildIfDue(_copy.Object, _copy.Now, _now));
            var covered = Assert.IsType<PartMessage.Covered>(Ask(new PartMessage.Covers(i, old.Root, [_entries.Frontier[0], own, old.Object, old.Root])));
            Assert.Equal(0b0110UL, covered.Entries);
        }
        for (int i = 0; i < 4; i++)
        {
            Write($"c{i}");
            _now += TimeSpan.FromSeconds(1);
            _server.BuildIfDue(_copy.Object, _copy.Now, _now);
        }
        Assert.Equal(new PartMessage.Decline(7, DeclineReason.NotKept), Ask(new PartMessage.Ask(7, old.Root, Notes.Collection, StateRange.All)));
    }

    private void Write(string note)
    {
        _entries.Write(note);
        _server.OnChanged(_now);
    }

    private SignedSnapshot Follow(PeerId peer)
    {
        var told = _server.HandleRequest(_copy.Object, _copy.Now, peer, new PartMessage.Follow(), _now);
        while (told.Count == 0) told = _server.BuildIfDue(_copy.Object, _copy.Now, _now);   // a large state is made piece by piece
        var (to, message) = Assert.Single(told);
        Assert.Equal(peer, to);
        return Assert.IsType<PartMessage.Claim>(message).Snapshot;
    }

    private PartMessage Ask(PartMessage question) => Assert.Single(_server.HandleRequest(_copy.Object, _copy.Now, Ann, question, _now)).Message;

    private (SnapshotRange Part, int Pieces) Take(StateHead head, WantedRange wish)
    {
        var progress = new RangeDownload(wish);
        int pieces = 0;
        for (; !progress.IsComplete; pieces++)
        {
            var answer = Assert.IsType<PartMessage.Answer>(Ask(new PartMessage.Ask(1, head.Root, wish.Collection, progress.Next)));
            Assert.True(StateAnswer.TryRead(head, wish.Collection, wish.IsKeyed, answer.Proofs, out var shown, out var why), $"{wish}, piece {pieces}: {why}");
            Assert.True(progress.TryTake(shown, out why), why.ToString());
        }
        return (progress.Result, pieces);
    }
}
