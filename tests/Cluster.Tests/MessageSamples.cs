using Hhs.Actors;
using Hhs.Actors.Discovery;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Protocols;
using Hhs.Protocols.Relay;

namespace Hhs.Cluster.Tests;

/// <summary>One message or more of each kind that nodes of a cluster send to one another.</summary>
internal static class MessageSamples
{
    private static readonly ContentHash Id = ContentHash.Of("object"u8), Other = ContentHash.Of("other"u8);

    /// <summary>About objects, and sessions of peers.</summary>
    public static readonly object[] OfNodes =
    [
        new AllowListChanged(Id),
        new Carried(Id, true), new Carried(Other, false), new Carried(Id, true, IsQuiet: true),
        new Charged(new("session-7"), new(RejectCode.Malformed, "what it sent ü"), 10),
        new CheckRoutes([(5, 3), (long.MaxValue, 1L << 40)]), new RoutesChecked([(5, 1L << 40)], [6, 7]),
        Ended.Instance,
        new FromSessions([], [], [], new([])),
        new FromSessions(
            [(new("session-1"), new(Id, 9, 2, new byte[] { 1, 2, 3 })), (new("session-2"), new(Other, long.MaxValue, 3, Array.Empty<byte>()))],
            [(new("session-1"), new(Id, 9))], [new("session-1")], new([(5, 3, 1 << 20)])),
        new Join(Id, 9, new("session-1"), new KeyId(Other), PeerKind.Original),
        new Join(Id, 9, new("session-1"), new KeyId(Other), PeerKind.Native) { IsLogin = true, PeerHeads = Model.Dag.Position.Of(Id, Other) },
        new Join(Id, 9, new("session-1"), new KeyId(Other), PeerKind.Native) { SentHeads = Model.Dag.Position.Of(Id) },
        new Join(Id, 9, new("session-1"), new KeyId(Other), PeerKind.Native) { TakesEntries = true, IsAllowed = true },
        new Joined(Id, 9), new Leave(Id, 9), new Parted(-1),
        SettingsChanged.Instance,
        new ToSessions([new(9, 10)], [new(new byte[] { 0, 255 }, [new(9, 1, 2), new(1L << 40, 300, 1)]), new(Array.Empty<byte>(), [new(9, 2, 2)])]),
        ObjectProtocol.FollowLost.Instance, new ObjectProtocol.Grew(Id, 77, []),
        new ToEntity(Id, new Join(Id, 9, new("session-1"), new KeyId(Other), PeerKind.Native)),
        new ToEntity(Id, new ObjectsProtocol.Create(Literal.Map.Of(("type", "x"), ("deep", new Literal.Array(true, 1.5, "ü"))))),
        new ToEntity(Id, new ObjectsProtocol.Create(Literal.Map.Of(("type", "hhs/x"))) { Rules = RuleSet.Newest }),
        new ToEntity(Id, new ObjectsProtocol.Drop(Id)),
        new ToEntity(Id, new ObjectsProtocol.Follow(Id, Other)), new ToEntity(Id, new ObjectsProtocol.Follow(Id)),
        new ToEntity(Id, new ObjectsProtocol.Open(Id)), new ToEntity(Id, new ObjectsProtocol.Open(Id) { PiecesMax = 16_384 }),
        new ToEntity(Id, new ObjectsProtocol.ToObject(Id, new ObjectProtocol.Apply(new SetMessages.Add(true, Barrier: true)))),
        new ToEntity(Id, new ObjectsProtocol.ToObject(Id, new ObjectProtocol.Ask(new SetMessages.Contains(Other), Model.Dag.Position.Of(Id, Other)))),
    ];

    /// <summary>To what runs once in a cluster, and back.</summary>
    public static readonly ISingletonMessage[] OfSingletons =
    [
        new AnnouncerProtocol.Here(["ws://one.example:1", "wss://one.example"], ["wss://tracker.example"]),
        new AttachmentNews.Told(Hhs.Replicas.AttachmentEvent.Open, Id, 1L << 30),
        new RelayDeskProtocol.Answered(Id, new(Other)), new RelayDeskProtocol.Asked(Id, new(Other)), new RelayDeskProtocol.Follow(Id, Other), new RelayDeskProtocol.Grew(Id, 1L << 40),
        new RelayDeskProtocol.Answered(Id, new(Other), RelayLimit.BytesPerKey),
        new RelayProtocol.Hosted([]) { Refused = [new(new(Id), RelayLimit.Objects, DateTimeOffset.UnixEpoch)] },
        new UserChanged(Id),
        new CollectionReplaced("boards/a"),
        new CheckReported(new(Id), "boards/a", CheckOutcome.Refused, [1, 2, 3]),
        WatchGrowth.Instance,
        new ObjectsGrew([Id]),
        new VisitProtocol.EndVisit(Id, new(Other), VisitKind.Reminder), new VisitProtocol.Look(Id, new(Other), VisitKind.Transfer),
        new VisitProtocol.GetSources(Id), new VisitProtocol.GetSources(null), new VisitProtocol.Sources([new(new(Id), true, TimeSpan.MaxValue, CopyRank.Relay)]),
        new VisitProtocol.Seen(null), new VisitProtocol.Seen(new()), new VisitProtocol.Seen(new() { Answer = VisitAnswer.NoRoom, Told = Model.Dag.Position.Of(Id), SentBytes = 7 }),
        new RelayDeskProtocol.Hello(7), new RelayDeskProtocol.Hosting([(Id, TopicMode.Passive), (Other, TopicMode.Dormant)], 9), new RelayDeskProtocol.Hosts(Id, TopicMode.Active, 3),
        new RelayDeskProtocol.Users([(Id, 0), (Other, 300)], IsAll: true), new RelayDeskProtocol.Wanted(Id, Other), new RelayDeskProtocol.Welcome(-1), new RelayProtocol.Drop(Id), RelayProtocol.GetHosted.Instance,
        new RelayProtocol.Hosted([new(Id, new(Other), DateTimeOffset.UnixEpoch) { Bytes = 5, Users = 2 }, new(Other, new(Id), DateTimeOffset.UnixEpoch.AddDays(1)) { Stopped = RelayStop.KeyBytes }]),
    ];
}
