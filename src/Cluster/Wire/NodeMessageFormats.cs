using Hhs.Actors.Objects;
using Hhs.Protocols;
using static Hhs.Cluster.MessageFormat;

namespace Hhs.Cluster;

/// <summary>The binary formats of the messages that cluster nodes exchange about replicated objects and about connections to peers.</summary>
internal static class NodeMessageFormats
{
    /// <summary>Creates the formats.</summary>
    /// <param name="facade">The serializer for the commands and queries that are sent to an object.</param>
    public static MessageFormats With(FacadeSerializer facade) => new(
        Of<AllowListChanged>("allow-list-changed-1", (m, to) => to.Put(m.Id), from => new(from.ReadHash())),
        Of<Carried>("carried-2",
            (m, to) => { to.Put(m.Id); to.Write(m.IsOpen); to.Write(m.IsQuiet); },
            from => new(from.ReadHash(), from.ReadBoolean(), from.ReadBoolean())),
        Of<Charged>("charged-1",
            (m, to) => { to.Write(m.Peer.Text); to.Write((int)m.Why.Code); to.Write(m.Why.Detail ?? ""); to.Write(m.Points); },
            from => new(new(from.ReadString()), new(from.ToEnum<RejectCode>(from.ReadInt32()), from.ReadString()), from.ReadInt32())),
        Of<CheckRoutes>("check-routes-1", (m, to) => to.PutTotals(m.Totals), from => new(from.ReadTotals())),
        Of("ended-1", Ended.Instance),
        BatchFormats.FromSessions,
        Of<Join>("join-6",
            (m, to) =>
            {
                to.Put(m.Topic); to.Write(m.Route); to.Write(m.Peer.Text); to.Put(m.KeyId.Hash); to.Write((byte)m.Kind);
                to.Write(m.TakesEntries); to.Write(m.IsAllowed); to.Write(m.IsLogin); to.PutHeads(m.PeerHeads); to.PutHeads(m.SentHeads);
            },
            from => new(from.ReadHash(), from.ReadInt64(), new(from.ReadString()), new KeyId(from.ReadHash()), from.ToEnum<PeerKind>(from.ReadByte()))
            {
                TakesEntries = from.ReadBoolean(), IsAllowed = from.ReadBoolean(), IsLogin = from.ReadBoolean(),
                PeerHeads = from.ReadHeads(), SentHeads = from.ReadHeads(),
            }),
        Of<Joined>("joined-1", (m, to) => { to.Put(m.Topic); to.Write(m.Route); }, from => new(from.ReadHash(), from.ReadInt64())),
        Of<Leave>("leave-1", (m, to) => { to.Put(m.Topic); to.Write(m.Route); }, from => new(from.ReadHash(), from.ReadInt64())),
        Of<Parted>("parted-1", (m, to) => to.Write(m.Route), from => new(from.ReadInt64())),
        Of<RoutesChecked>("routes-checked-1",
            (m, to) => { to.PutTotals(m.Totals); to.Put(m.Unknown, to.Write7BitEncodedInt64); },
            from => new(from.ReadTotals(), from.ReadList(from.Read7BitEncodedInt64))),
        Of("settings-changed-1", SettingsChanged.Instance),
        BatchFormats.ToSessions,
        Of("follow-lost-1", ObjectProtocol.FollowLost.Instance),
        // The message says that an object's log has new entries. It leaves the entries out, because the receiver can read them from the shared store.
        Of<ObjectProtocol.Grew>("grew-1",
            (m, to) => { to.Put(m.Id); to.Write(m.Count); }, from => new(from.ReadHash(), from.ReadInt32(), [])),
        Of<ObjectsProtocol.Create>("create-2",
            (m, to) => { to.Write(m.Rules?.Name ?? ""); to.Write(JsonText.Write(m.Payload)); },
            from =>
            {
                var rules = RulesNamed(from.ReadString());
                return new(Map(from.ReadRemaining())) { Rules = rules };
            }),
        Of<ObjectsProtocol.Drop>("drop-1", (m, to) => to.Put(m.Id), from => new(from.ReadHash())),
        Of<ObjectsProtocol.Follow>("follow-1",
            (m, to) => { to.Put(m.Id); to.Write(m.By is not null); if (m.By is { } by) to.Put(by); },
            from => new(from.ReadHash(), from.ReadBoolean() ? from.ReadHash() : null)),
        Of<ObjectsProtocol.Open>("open-1",
            (m, to) => { to.Put(m.Id); if (m.PiecesMax is { } piecesMax) to.Write(piecesMax); },
            from => new(from.ReadHash()) { PiecesMax = from.HasMore() ? from.ReadInt32() : null }),
        Of<ObjectsProtocol.ToObject>("to-object-1",
            (m, to) =>
            {
                to.Put(m.Id);
                var awaited = m.Message as ObjectProtocol.Awaited;
                to.Write(facade.ToBinary(awaited?.Question ?? m.Message));
                // Send the request's remaining time instead of its deadline, because the nodes' clocks differ.
                if (awaited is not null) to.Write((int)Math.Max(0, awaited.Left.TotalMilliseconds));
            },
            from => new(from.ReadHash(), WithTimeout(from, facade.Read(from.BaseStream)))));

    private static object WithTimeout(BinaryReader from, object request) =>
        from.HasMore() ? ObjectProtocol.Awaited.For(request, TimeSpan.FromMilliseconds(from.ReadInt32())) : request;

    private static RuleSet? RulesNamed(string name) =>
        name.Length == 0 || name == RuleSet.Native.Name ? null
        : RuleSet.Find(name) ?? throw new InvalidDataException($"the TypeScript rule set {Reject.Excerpt(name)} is unknown to this node");

    private static Literal.Map Map(byte[] json)
    {
        if (!LiteralReader.TryRead(json, json.Length, out var literal, out var why)) throw new InvalidDataException(why.ToString());
        return literal as Literal.Map ?? throw new InvalidDataException("a create payload must be a map");
    }
}
