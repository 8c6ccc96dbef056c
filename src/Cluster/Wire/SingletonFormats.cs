using Hhs.Actors.Attachments;
using Hhs.Actors.Discovery;
using Hhs.Actors.Node;
using Hhs.Actors.Mesh;
using Hhs.Actors.Relay;
using Hhs.Actors.Tracker;
using Hhs.Model.Dag;
using Hhs.Protocols.Mux;
using Hhs.Protocols.Relay;
using Hhs.Protocols.Session;
using static Hhs.Cluster.Wire.MessageFormat;

namespace Hhs.Cluster.Wire;

/// <summary>Formats of messages to and from cluster singletons.</summary>
internal static class SingletonFormats
{
    public static readonly MessageFormats All = new(
        Of<AnnouncerProtocol.Here>("here-1",
            (m, to) => { to.Put(m.Addresses, to.Write); to.Put(m.Trackers, to.Write); },
            from => new(from.List(from.ReadString), from.List(from.ReadString))),
        Of<AttachmentNews.Told>("attachments-1",
            (m, to) => { to.Write((byte)m.What); to.Put(m.Id); to.Write(m.Size); },
            from => new(from.Known<KeeperNews>(from.ReadByte()), from.Hash(), from.ReadInt64())),
        Of<RelayDeskProtocol.Answered>("answered-2",
            (m, to) => { to.Put(m.Id); to.Put(m.Key.Hash); to.Write(m.Limit is { } limit ? (int)limit : None); },
            from => new(from.Hash(), new(from.Hash()), Limit(from))),
        Of<RelayDeskProtocol.Asked>("asked-1", (m, to) => { to.Put(m.Id); to.Put(m.Key.Hash); }, from => new(from.Hash(), new(from.Hash()))),
        Of<RelayDeskProtocol.Follow>("follow-hosted-1", (m, to) => { to.Put(m.Id); to.Put(m.By); }, from => new(from.Hash(), from.Hash())),
        Of<RelayDeskProtocol.Grew>("hosted-grew-1", (m, to) => { to.Put(m.Id); to.Write(m.Bytes); }, from => new(from.Hash(), from.ReadInt64())),
        Of<RelayDeskProtocol.Hello>("hello-1", (m, to) => to.Write(m.Known), from => new(from.ReadInt64())),
        Of<RelayDeskProtocol.Hosting>("hosting-1",
            (m, to) => { to.Write(m.Number); to.Put(m.Objects, one => { to.Put(one.Id); to.Write((byte)one.Mode); }); },
            from => new(Number: from.ReadInt64(), Objects: from.List(() => (from.Hash(), Mode(from))))),
        Of<RelayDeskProtocol.Hosts>("hosts-1",
            (m, to) => { to.Put(m.Id); to.Write((byte)m.Mode); to.Write(m.Number); },
            from => new(from.Hash(), Mode(from), from.ReadInt64())),
        Of<RelayDeskProtocol.Users>("users-1",
            (m, to) => { to.Write(m.IsAll); to.Put(m.Counts, one => { to.Put(one.Id); to.Write(one.Count); }); },
            from => new(IsAll: from.ReadBoolean(), Counts: from.List(() => (from.Hash(), from.ReadInt32())))),
        Of<RelayDeskProtocol.Wanted>("wanted-1", (m, to) => { to.Put(m.Id); to.Put(m.By); }, from => new(from.Hash(), from.Hash())),
        Of<RelayDeskProtocol.Welcome>("welcome-1", (m, to) => to.Write(m.Incarnation), from => new(from.ReadInt64())),
        Of<RelayProtocol.Drop>("drop-hosted-1", (m, to) => to.Put(m.Id), from => new(from.Hash())),
        Of("get-hosted-1", RelayProtocol.GetHosted.Instance),
        Of<RelayProtocol.Hosted>("hosted-2",
            (m, to) => { to.Put(m.Objects, one => Put(to, one)); to.Put(m.Refused, one => Put(to, one)); },
            from => new(from.List(() => Hosted(from))) { Refused = from.List(() => Refused(from)) }),
        Of<UserChanged>("user-changed-1", (m, to) => to.Put(m.User), from => new(from.Hash())),
        Of<VisitProtocol.EndVisit>("end-visit-1",
            (m, to) => { to.Put(m.Id); to.Put(m.Peer.Hash); to.Write((byte)m.Kind); },
            from => new(from.Hash(), new(from.Hash()), from.Known<VisitKind>(from.ReadByte()))),
        Of<VisitProtocol.GetSources>("get-sources-1",
            (m, to) => { if (m.TakingPartIn is { } id) to.Put(id); },
            from => new(from.HasMore() ? from.Hash() : null)),
        Of<VisitProtocol.Look>("look-1",
            (m, to) => { to.Put(m.Id); to.Put(m.Peer.Hash); to.Write((byte)m.Kind); },
            from => new(from.Hash(), new(from.Hash()), from.Known<VisitKind>(from.ReadByte()))),
        Of<VisitProtocol.Seen>("seen-1", (m, to) => { if (m.Visit is { } visit) Put(to, visit); }, from => new(from.HasMore() ? Seen(from) : null)),
        Of<VisitProtocol.Sources>("sources-1",
            (m, to) => to.Put(m.Peers, one => { to.Put(one.Key.Hash); to.Write(one.IsThroughDoor); to.Write(one.RoundTrip.Ticks); to.Write((byte)one.Rank); }),
            from => new(from.List(() => new NearPeer(new(from.Hash()), from.ReadBoolean(), new(from.ReadInt64()), (CopyRank)from.ReadByte())))));

    private static void Put(BinaryWriter to, Visit visit)
    {
        to.Write((byte)visit.Answer);
        to.Write(visit.SentBytes);
        if (visit.Told is { } told) to.Put([.. told], tip => to.Put(tip));
    }

    private static Visit Seen(BinaryReader from) => new()
    {
        Answer = from.Known<VisitAnswer>(from.ReadByte()),
        SentBytes = from.ReadInt64(),
        Told = from.HasMore() ? Position.Of([.. from.List(from.Hash)]) : null,
    };

    private static void Put(BinaryWriter to, HostedObject hosted)
    {
        to.Put(hosted.Id);
        to.Put(hosted.Owner.Hash);
        to.Write(hosted.LastUsed.UtcTicks);
        to.Write(hosted.Bytes);
        to.Write(hosted.Users);
        to.Write(hosted.Stopped is { } stop ? (int)stop : None);
    }

    private static HostedObject Hosted(BinaryReader from)
    {
        var hosted = new HostedObject(from.Hash(), new(from.Hash()), new(from.ReadInt64(), TimeSpan.Zero))
        {
            Bytes = from.ReadInt64(),
            Users = from.ReadInt32(),
        };
        int stop = from.ReadInt32();
        return stop == None ? hosted : hosted with { Stopped = from.Known<RelayStop>(stop) };
    }

    private static void Put(BinaryWriter to, RefusedKey refused)
    {
        to.Put(refused.Key.Hash);
        to.Write((int)refused.Limit);
        to.Write(refused.At.UtcTicks);
    }

    private static RefusedKey Refused(BinaryReader from) =>
        new(new(from.Hash()), from.Known<RelayLimit>(from.ReadInt32()), new(from.ReadInt64(), TimeSpan.Zero));

    private static RelayLimit? Limit(BinaryReader from)
    {
        int limit = from.ReadInt32();
        return limit == None ? null : from.Known<RelayLimit>(limit);
    }

    private static TopicMode Mode(BinaryReader from) => from.Known<TopicMode>(from.ReadByte());

    private const int None = -1;
}
