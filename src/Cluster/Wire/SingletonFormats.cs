using Hhs.Actors;
using Hhs.Actors.Discovery;
using Hhs.Protocols;
using Hhs.Protocols.Relay;
using Hhs.Replicas;
using static Hhs.Cluster.MessageFormat;

namespace Hhs.Cluster;

/// <summary>Formats of messages to and from cluster singletons.</summary>
internal static class SingletonFormats
{
    public static readonly MessageFormats All = new(
        Of<AnnouncerProtocol.Here>("here-1",
            (m, to) => { to.Put(m.Addresses, to.Write); to.Put(m.Trackers, to.Write); },
            from => new(from.ReadList(from.ReadString), from.ReadList(from.ReadString))),
        Of<AttachmentNews.Told>("attachments-1",
            (m, to) => { to.Write((byte)m.What); to.Put(m.Id); to.Write(m.Size); },
            from => new(from.ToEnum<AttachmentEvent>(from.ReadByte()), from.ReadHash(), from.ReadInt64())),
        Of<RelayDeskProtocol.Answered>("answered-2",
            (m, to) => { to.Put(m.Id); to.Put(m.Key.Hash); to.Write(m.Limit is { } limit ? (int)limit : None); },
            from => new(from.ReadHash(), new(from.ReadHash()), ReadLimit(from))),
        Of<RelayDeskProtocol.Asked>("asked-1", (m, to) => { to.Put(m.Id); to.Put(m.Key.Hash); }, from => new(from.ReadHash(), new(from.ReadHash()))),
        Of<RelayDeskProtocol.Follow>("follow-hosted-1", (m, to) => { to.Put(m.Id); to.Put(m.By); }, from => new(from.ReadHash(), from.ReadHash())),
        Of<RelayDeskProtocol.Grew>("hosted-grew-1", (m, to) => { to.Put(m.Id); to.Write(m.Bytes); }, from => new(from.ReadHash(), from.ReadInt64())),
        Of<RelayDeskProtocol.Hello>("hello-1", (m, to) => to.Write(m.Known), from => new(from.ReadInt64())),
        Of<RelayDeskProtocol.Hosting>("hosting-1",
            (m, to) => { to.Write(m.Number); to.Put(m.Objects, item => { to.Put(item.Id); to.Write((byte)item.Mode); }); },
            from => new(Number: from.ReadInt64(), Objects: from.ReadList(() => (from.ReadHash(), ReadMode(from))))),
        Of<RelayDeskProtocol.Hosts>("hosts-1",
            (m, to) => { to.Put(m.Id); to.Write((byte)m.Mode); to.Write(m.Number); },
            from => new(from.ReadHash(), ReadMode(from), from.ReadInt64())),
        Of<RelayDeskProtocol.Users>("users-1",
            (m, to) => { to.Write(m.IsAll); to.Put(m.Counts, item => { to.Put(item.Id); to.Write(item.Count); }); },
            from => new(IsAll: from.ReadBoolean(), Counts: from.ReadList(() => (from.ReadHash(), from.ReadInt32())))),
        Of<RelayDeskProtocol.Wanted>("wanted-1", (m, to) => { to.Put(m.Id); to.Put(m.By); }, from => new(from.ReadHash(), from.ReadHash())),
        Of<RelayDeskProtocol.Welcome>("welcome-1", (m, to) => to.Write(m.Incarnation), from => new(from.ReadInt64())),
        Of<RelayProtocol.Drop>("drop-hosted-1", (m, to) => to.Put(m.Id), from => new(from.ReadHash())),
        Of("get-hosted-1", RelayProtocol.GetHosted.Instance),
        Of<RelayProtocol.Hosted>("hosted-2",
            (m, to) => { to.Put(m.Objects, item => Put(to, item)); to.Put(m.Refused, item => Put(to, item)); },
            from => new(from.ReadList(() => ReadHostedObject(from))) { Refused = from.ReadList(() => ReadRefusedKey(from)) }),
        Of("watch-growth-1", WatchGrowth.Instance),
        Of<ObjectsGrew>("objects-grew-1", (m, to) => to.Put(m.Ids, id => to.Put(id)), from => new(from.ReadList(from.ReadHash))),
        Of<CheckReported>("check-reported-1",
            (m, to) => { to.Put(m.Device.Hash); to.Write(m.Name); to.Write((byte)m.Outcome); to.Write(m.Round); },
            from => new(new(from.ReadHash()), from.ReadString(), from.ToEnum<CheckOutcome>(from.ReadByte()), from.ReadRemaining())),
        Of<CollectionReplaced>("collection-replaced-1", (m, to) => to.Write(m.Name), from => new(from.ReadString())),
        Of<UserChanged>("user-changed-1", (m, to) => to.Put(m.User), from => new(from.ReadHash())),
        Of<VisitProtocol.EndVisit>("end-visit-1",
            (m, to) => { to.Put(m.Id); to.Put(m.Peer.Hash); to.Write((byte)m.Kind); },
            from => new(from.ReadHash(), new(from.ReadHash()), from.ToEnum<VisitKind>(from.ReadByte()))),
        Of<VisitProtocol.GetSources>("get-sources-1",
            (m, to) => { if (m.TakingPartIn is { } id) to.Put(id); },
            from => new(from.HasMore() ? from.ReadHash() : null)),
        Of<VisitProtocol.Look>("look-1",
            (m, to) => { to.Put(m.Id); to.Put(m.Peer.Hash); to.Write((byte)m.Kind); },
            from => new(from.ReadHash(), new(from.ReadHash()), from.ToEnum<VisitKind>(from.ReadByte()))),
        Of<VisitProtocol.Seen>("seen-1", (m, to) => { if (m.Visit is { } visit) Put(to, visit); }, from => new(from.HasMore() ? ReadVisit(from) : null)),
        Of<VisitProtocol.Sources>("sources-1",
            (m, to) => to.Put(m.Peers, item =>
                { to.Put(item.Key.Hash); to.Write(item.IsThroughDoor); to.Write(item.RoundTrip.Ticks); to.Write((byte)item.Rank); }),
            from => new(from.ReadList(() => new NearPeer(new(from.ReadHash()), from.ReadBoolean(), new(from.ReadInt64()), (CopyRank)from.ReadByte())))));

    private static void Put(BinaryWriter to, Visit visit)
    {
        to.Write((byte)visit.Answer);
        to.Write(visit.SentBytes);
        if (visit.Told is { } position) to.Put([.. position], tip => to.Put(tip));
    }

    private static Visit ReadVisit(BinaryReader from) => new()
    {
        Answer = from.ToEnum<VisitAnswer>(from.ReadByte()),
        SentBytes = from.ReadInt64(),
        Told = from.HasMore() ? Position.Of([.. from.ReadList(from.ReadHash)]) : null,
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

    private static HostedObject ReadHostedObject(BinaryReader from)
    {
        var hosted = new HostedObject(from.ReadHash(), new(from.ReadHash()), new(from.ReadInt64(), TimeSpan.Zero))
        {
            Bytes = from.ReadInt64(),
            Users = from.ReadInt32(),
        };
        int stop = from.ReadInt32();
        return stop == None ? hosted : hosted with { Stopped = from.ToEnum<RelayStop>(stop) };
    }

    private static void Put(BinaryWriter to, RefusedKey refused)
    {
        to.Put(refused.Key.Hash);
        to.Write((int)refused.Limit);
        to.Write(refused.At.UtcTicks);
    }

    private static RefusedKey ReadRefusedKey(BinaryReader from) =>
        new(new(from.ReadHash()), from.ToEnum<RelayLimit>(from.ReadInt32()), new(from.ReadInt64(), TimeSpan.Zero));

    private static RelayLimit? ReadLimit(BinaryReader from)
    {
        int limit = from.ReadInt32();
        return limit == None ? null : from.ToEnum<RelayLimit>(limit);
    }

    private static TopicMode ReadMode(BinaryReader from) => from.ToEnum<TopicMode>(from.ReadByte());

    private const int None = -1;
}
