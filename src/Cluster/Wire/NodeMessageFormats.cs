using Hhs.Actors.Objects;
using Hhs.Protocols;
using static Hhs.Cluster.Wire.MessageFormat;

namespace Hhs.Cluster.Wire;

/// <summary>The binary formats of the messages that cluster nodes exchange about replicated objects and about connections to peers.</summary>
internal static class NodeMessageFormats
{
    /// <summary>Creates the formats.</summary>
    /// <param name="facade">The serializer for the commands and queries that are sent to an object.</param>
    public static MessageFormats With(FacadeSerializer facade) => new(
        Of<AllowListChanged>("allow-list-changed-1", (m, to) => to.Put(m.Id), from => new(from.ReadHash())),
        // This format and "open-1" end with an optional field, which is written only if the object is a file attachment.
        // Nodes of older releases do not know that field, but can still read the messages about all other objects.
        Of<Carried>("carried-1",
            (m, to) => { to.Put(m.Id); to.Write(m.IsOpen); if (m.IsQuiet) to.Write(true); },
            from => new(from.ReadHash(), from.ReadBoolean(), from.HasMore() && from.ReadBoolean())),
        Of<Charged>("charged-1",
            (m, to) => { to.Write(m.Peer.Text); to.Write((int)CodeOf(m.Why)); to.Write(m.Why.Detail ?? ""); to.Write(m.Points); },
            from => new(new(from.ReadString()), new(from.ToEnum<RejectCode>(from.ReadInt32()), from.ReadString()), from.ReadInt32())),
        Of<CheckRoutes>("check-routes-1", (m, to) => to.PutTotals(m.Totals), from => new(from.ReadTotals())),
        Of<Drained>("drained-2", (m, to) => to.Put(m), from => from.ReadDrained()),
        Of("ended-1", Ended.Instance),
        Of<FromPeer>("from-peer-1",
            (m, to) => { to.Put(m.Topic); to.Write(m.Route); to.Write(m.Number); to.Write(m.Message.Span); },
            from => new(from.ReadHash(), from.ReadInt64(), from.ReadInt64(), from.ReadRemaining())),
        BatchFormats.FromSessions,
        Of<Join>("join-5",
            (m, to) =>
            {
                to.Put(m.Topic); to.Write(m.Route); to.Write(m.Peer.Text); to.Put(m.KeyId.Hash);
                to.Write((byte)m.Kind);
                foreach (bool takes in (bool[])[m.TakesEntries, m.TakesParts, m.TakesWide]) to.Write(takes);
                // Nodes without groups read this byte as a boolean, so they can run in the same cluster during an update.
                to.Write((byte)(m.TakesGroups ? 2 : m.TakesRfc8785 ? 1 : 0));
                to.Write(m.IsLogin); to.PutHeads(m.PeerHeads); to.PutHeads(m.SentHeads);
            },
            from =>
            {
                var join = new Join(
                    from.ReadHash(), from.ReadInt64(), new(from.ReadString()), new KeyId(from.ReadHash()),
                    from.ToEnum<PeerKind>(from.ReadByte()), from.ReadBoolean(), from.ReadBoolean(), from.ReadBoolean());
                byte level = from.ReadByte();
                return join with
                {
                    TakesRfc8785 = level > 0, TakesGroups = level > 1,
                    IsLogin = from.ReadBoolean(), PeerHeads = from.ReadHeads(), SentHeads = from.ReadHeads(),
                };
            }),
        Of<Joined>("joined-1", (m, to) => { to.Put(m.Topic); to.Write(m.Route); }, from => new(from.ReadHash(), from.ReadInt64())),
        Of<Leave>("leave-1", (m, to) => { to.Put(m.Topic); to.Write(m.Route); }, from => new(from.ReadHash(), from.ReadInt64())),
        Of<Parted>("parted-1", (m, to) => to.Write(m.Route), from => new(from.ReadInt64())),
        Of<Processed>("processed-1", (m, to) => { to.Write(m.Route); to.Write(m.Number); }, from => new(from.ReadInt64(), from.ReadInt64())),
        Of<RoutesChecked>("routes-checked-1",
            (m, to) => { to.PutTotals(m.Totals); to.Put(m.Unknown, to.Write7BitEncodedInt64); },
            from => new(from.ReadTotals(), from.ReadList(from.Read7BitEncodedInt64))),
        Of("settings-changed-1", SettingsChanged.Instance),
        Of<ToPeers>("to-peers-1",
            (m, to) => { to.Put(m.To); to.Write(m.Message.Span); },
            from => new(To: from.ReadReceivers(), Message: from.ReadRemaining())),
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
                // Nodes of older releases ignore this extra field.
                if (awaited is not null) to.Write((int)Math.Max(0, awaited.Left.TotalMilliseconds));
            },
            from => new(from.ReadHash(), WithTimeout(from, facade.Read(from.BaseStream)))));

    // Returns the error code to send to another node. OtherVersion is sent as Unsupported, because nodes of earlier releases do not know OtherVersion.
    private static RejectCode CodeOf(Reject why) => why.Code == RejectCode.OtherVersion ? RejectCode.Unsupported : why.Code;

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
