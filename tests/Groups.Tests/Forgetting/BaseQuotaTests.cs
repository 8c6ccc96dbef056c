using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using static Hhs.Groups.GroupMessage;

namespace Hhs.Groups.Tests.Forgetting;

/// <summary>A base that was asked for before a relay became full cannot take it far beyond its quota.</summary>
public sealed class BaseQuotaTests
{
    private readonly Dictionary<ContentHash, byte[]> _pieces = [];

    [Fact]
    public void A_full_relay_stops_downloading_a_large_base()
    {
        var network = TestNetwork.Started();
        var mia = Impersonate(network, network.Join("mia1", Right.Manage));
        Ask(mia, NewBase(network, pieces: 40), "mia1");

        Serve(mia, pieces: 2);
        network.Relay.IsFull = true;
        Serve(mia);

        Assert.InRange(StoredPieces(network), 2, 3);
    }

    [Fact]
    public void Many_waiting_bases_neither_fill_a_full_relay_nor_stop_an_owners_erasure()
    {
        var network = TestNetwork.Started();
        var device = network.Join("mia1", Right.Manage);
        string[] names = ["mia2", "mia3", "mia4", "mia5"];
        foreach (string name in names) device.Do(actions => actions.AddCard(device.Person!.CardOf(name)));
        network.Ann.Take("a");
        network.Settle();
        network.Ann.Do(actions => actions.EndChapter());
        var mia = Impersonate(network, device);
        network.Relay.IsFull = true;

        foreach (string name in names) Ask(mia, NewBase(network, pieces: 2), name);
        Serve(mia, withholdsLast: true);

        Assert.Equal(names.Length, network.Relay.Replica.Parts.Logs.Requests.List.Count);
        Assert.Equal(1, StoredPieces(network));
        var forgetting = network.Ann.Do(actions => actions.Forget());
        network.Sync(network.Relay, network.Ann);
        TestNetwork.RequireDone(forgetting);
    }

    [Fact]
    public void A_base_of_short_pieces_does_not_pass_for_a_large_one()
    {
        var network = TestNetwork.Started();
        network.Ann.Do(actions => actions.EndChapter());
        var mia = Impersonate(network, network.Join("mia1", Right.Manage));
        Ask(mia, NewBase(network, pieces: 40, pieceBytes: 1), "mia1");
        Serve(mia);
        network.Relay.IsFull = true;
        _pieces.Clear();

        Ask(mia, NewBase(network, pieces: 40), "mia");
        Serve(mia);

        Assert.Equal(0, StoredPieces(network));
    }

    [Fact]
    public void A_full_relay_that_does_not_seal_stops_downloading_a_large_sealed_base()
    {
        var network = TestNetwork.Started(sealer: "ann1");
        var (request, logs) = (NewBase(network, pieces: 40), network.Ann.Replica.Parts.Logs);
        foreach (byte[] piece in PiecesOf(request)) logs.Files.TryAdd(request, piece);
        logs.TryAddPending(GroupEntry.Sign(logs.Group, request, network.Ann.Secret.Signing), null);
        network.Ann.Advance();

        while (StoredPieces(network) < 2) Assert.True(network.DeliverOne());
        network.Relay.IsFull = true;
        network.Settle();

        Assert.InRange(StoredPieces(network), 2, 10);
    }

    [Fact]
    public void A_full_relay_that_does_not_seal_still_gets_a_true_base_and_drops_the_past()
    {
        var network = TestNetwork.Started(sealer: "ann1");
        for (int seat = 0; seat < 12; seat++) network.Ann.Take($"{seat}", new('x', 500_000));
        network.Settle();
        network.Ann.Actions.Forget();
        network.Ann.Advance();

        while (network.Relay.Roster.ForgottenAt is null) Assert.True(network.DeliverOne());
        network.Relay.IsFull = true;
        network.Settle();

        Assert.Equal(network.Relay.Roster.Present, network.Relay.Replica.Parts.Holdings.First);
    }

    [Fact]
    public void A_call_to_forget_fails_while_the_kept_history_is_too_large_for_a_full_relay()
    {
        var network = TestNetwork.Started();
        var ann = network.Ann;
        ann.Replica.Add(GroupPayloads.Rules("""{ "amend": {}, "maps": { "S": { "history": true, "fields": {}, "add": {}, "remove": {} } } }"""));
        foreach (var keys in Enumerable.Range(0, 12_000).Select(key => $"{key}").Chunk(1_000))
        {
            ann.Replica.Add(SpacePayloads.Transact([], keys.Select(key => ("S", GroupPayloads.Put(key, Literal.Map.Empty))), isReviewed: true));
            ann.Replica.Add(SpacePayloads.Transact([], keys.Select(key => ("S", GroupPayloads.Delete(key))), isReviewed: true));
        }
        ann.Advance();
        while (ann.Replica.Parts.Logs.Chapters.Of(ann.Roster.Present).Transactions < 25) Assert.True(network.DeliverOne());
        network.Relay.IsFull = true;
        network.Relay.Advance();

        Assert.Contains("raise its quota", ann.Do(actions => actions.Forget()).Error?.Detail, StringComparison.Ordinal);

        ann.Replica.Add(GroupPayloads.Rules(TestNode.Rules));
        var forgetting = ann.Do(actions => actions.Forget());
        network.Wait(TimeSpan.FromMinutes(1));
        TestNetwork.RequireDone(forgetting);
    }

    private static RawConnection Impersonate(TestNetwork network, TestNode device)
    {
        network.Remove(device);
        network.Disconnect(network.Ann);
        var connection = network.ConnectRaw(network.Relay, device.Key);
        connection.Send(MessageCodec.Write(new Status(new(network.Create.Hash, ChapterPlace.StartOf(network.Create.Hash)))));
        return connection;
    }

    private static void Ask(RawConnection connection, Request.Base request, string device) =>
        connection.Send(MessageCodec.WriteUnsealed([GroupEntry.Sign(connection.Node.Replica.Id, request, TestPerson.SecretOf(device).Signing).Bytes]));

    private Request.Base NewBase(TestNetwork network, int pieces, int pieceBytes = FullPieceBytes)
    {
        byte[] piece = new byte[pieceBytes];
        network.Fill(piece);
        var (roster, hash) = (network.Relay.Roster, ContentHash.Of(piece));
        var request = new Request.Base(roster.Head.Id, ChapterPlace.StartOf(roster.Present.Id), IsNow: false, hash, [.. Enumerable.Repeat(hash, pieces)]);
        _pieces[request.File] = piece;
        return request;
    }

    private IEnumerable<byte[]> PiecesOf(Request.Base request) => request.Pieces.Select(_ => _pieces[request.File]);

    private void Serve(RawConnection connection, int pieces = int.MaxValue, bool withholdsLast = false)
    {
        while (pieces > 0 && connection.Received.TryDequeue(out var message))
        {
            if (message is not GetPiece(var file, var index)) continue;
            pieces--;
            connection.Send(MessageCodec.Write(new Piece(withholdsLast && index > 0 ? [] : _pieces.GetValueOrDefault(file, []))));
        }
    }

    private int StoredPieces(TestNetwork network) => _pieces.Keys.Sum(network.Relay.Replica.Parts.Logs.Files.CountOf);

    private const int FullPieceBytes = GroupLimits.PieceBytes + 16;
}
