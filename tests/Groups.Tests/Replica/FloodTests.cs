using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using static Hhs.Groups.GroupMessage;

namespace Hhs.Groups.Tests.Replica;

/// <summary>Any number of valid entries neither stops a removal, nor makes a node hold more than its bounds.</summary>
public sealed class FloodTests
{
    private readonly TestNetwork _network = TestNetwork.Started();

    [Fact]
    public void A_manager_who_keeps_the_sealer_ahead_of_an_owners_device_does_not_stop_her_removal()
    {
        var mia = _network.Join("mia1", Right.Manage);
        _network.Disconnect(Ann);
        Ann.Remove(mia);
        EndChapters(mia, 2);

        // Each answer has only a part of the new seals, as it has if they come faster than Ann's connection can carry them.
        var (toAnn, toRelay) = (_network.ConnectRaw(Ann, Relay.Key), _network.ConnectRaw(Relay, Ann.Key));
        Ann.Advance();
        Relay.Advance();
        for (int messages = 0; messages < MessagesMax && mia.Replica.Own.IsIn; messages++)
        {
            if (toRelay.Received.TryDequeue(out var down) && down is Status status) toAnn.Send(MessageCodec.Write(status));
            if (down is Blocks { IsAnswer: true, Items: [var first, ..] }) toAnn.Send(MessageCodec.WriteBlocks(isAnswer: true, [first.Bytes]));
            if (!toAnn.Received.TryDequeue(out var up)) continue;
            if (up is GetRoster) EndChapters(mia, 1);
            toRelay.Send(BytesOf(up));
            _network.Settle();
        }

        Assert.DoesNotContain(Relay.Replica.Sync.Peers, peer => peer.IsIgnored);
        Assert.Equal(Right.None, Relay.Roster.RightOf(mia.Person!.Id));
    }

    [Fact]
    public void Large_unsealed_entries_of_many_devices_stay_within_the_total()
    {
        MemberSecret[] devices = [.. ((string[])["eve", "fay", "gus"]).SelectMany(AdmitWithAllDevices)];
        _network.Disconnect(Ann);
        var connection = Show(Ann, devices[0].Signing.KeyId, new(new(Group, null)));
        var (pending, chapter) = (Ann.Replica.Parts.Logs.Entries, Ann.Roster.Present.Id);

        foreach (var device in devices.SelectMany(device => Enumerable.Repeat(device.Signing, 3)))
        {
            var write = new ChapterEntry.Transaction(chapter, pending.Claims.TipOf(device.KeyId) ?? chapter, default, new byte[700_000]);
            connection.Send(MessageCodec.WriteUnsealed([GroupEntry.Sign(Group, write, device).Bytes]));
        }
        Assert.InRange(pending.List.Bytes, 64 << 20, 65 << 20);

        Ann.Take("a", new('x', 100_000));
        Assert.Equal(0, Ann.Replica.Parts.PendingWrites.Unsent);
    }

    [Fact]
    public void A_former_owners_connections_share_the_room_for_her_line_and_take_none_from_an_owner()
    {
        var (bob, eve) = (_network.Join("bob1", Right.Manage), _network.Join("eve1", Right.Own));
        _network.Disconnect(eve);
        eve.TakeOver(eve);
        int from = eve.Roster.Reigns[^1].Number;
        GrowLine(eve, bases: 1_000);
        Ann.Remove(eve, Right.Write);

        for (int connections = 0; connections < 3; connections++) SendAllButTheLastSeal(eve, from);
        Assert.InRange(Relay.Replica.Sync.Peers.Sum(peer => peer.Side?.Bytes ?? 0), 60 << 20, 66 << 20);

        _network.Disconnect(Ann);
        TestNetwork.RequireDone(bob.Do(actions => actions.EndChapter()));
        Ann.TakeOver(Ann);
        GrowLine(Ann, bases: 50);
        int last = Ann.Roster.Head.Number;
        _network.Sync(Relay, Ann);
        Assert.True(Relay.Roster.Has(Ann.Roster.Line[last].Id));
    }

    private TestNode Ann => _network.Ann;

    private TestNode Relay => _network.Relay;

    private ContentHash Group => _network.Create.Hash;

    private static void EndChapters(TestNode manager, int count)
    {
        for (int i = 0; i < count; i++) TestNetwork.RequireDone(manager.Do(actions => actions.EndChapter()));
    }

    private static byte[] BytesOf(GroupMessage message) => message switch
    {
        Status status => MessageCodec.Write(status),
        GetRoster request => MessageCodec.Write(request),
        _ => MessageCodec.WriteUnsealed([.. ((Unsealed)message).Entries.Select(entry => entry.Bytes)]),
    };

    private MemberSecret[] AdmitWithAllDevices(string name)
    {
        var person = new TestPerson(name);
        MemberSecret[] devices = [.. Enumerable.Range(0, GroupLimits.DevicesMax).Select(number => TestPerson.SecretOf($"{name} {number}"))];
        TestNetwork.RequireDone(Ann.Do(actions => actions.Give(person.Id, Right.Write, Array.ConvertAll(devices, person.CardOf))));
        return devices;
    }

    // A base's request has 33 KB.
    private void GrowLine(TestNode sealer, int bases)
    {
        var (logs, key) = (sealer.Replica.Parts.Logs, sealer.Secret.Signing);
        for (int i = 0; i < bases; i++)
        {
            var (head, place) = (logs.Roster.Head, ChapterPlace.StartOf(logs.Roster.Present.Id));
            var request = GroupEntry.Sign(Group, new Request.Base(head.Id, place, IsNow: false, default, new ContentHash[GroupLimits.PiecesMax]), key);
            var seal = new RosterSeal(head.Number + 1, head.Id, head.Time, null, logs.Roster.Reigns[^1].Id, request.Id);
            var block = Block.Of(GroupEntry.Sign(Group, seal, key), [request]);
            logs.Extend(block, RosterJudge.JudgeBlock(logs.Roster, block).JudgedSeal!);
        }
    }

    private void SendAllButTheLastSeal(TestNode device, int from)
    {
        var (log, head) = (device.Replica.RosterLog, device.Roster.Head);
        var connection = Show(Relay, device.Key, new(new(head.Id, null)) { HeadSeal = log.SealOf(head) });
        _network.Skip(TimeSpan.FromMinutes(1));
        foreach (var blocks in Enumerable.Range(from, head.Number - from).Select(log.BytesAt).Chunk(20))
            connection.Send(MessageCodec.WriteBlocks(isAnswer: true, blocks));
    }

    private RawConnection Show(TestNode target, KeyId key, Status status)
    {
        var connection = _network.ConnectRaw(target, key);
        connection.Send(MessageCodec.Write(status));
        return connection;
    }

    private const int MessagesMax = 100;
}
