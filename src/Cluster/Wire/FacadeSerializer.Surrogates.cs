using Hhs.Actors.Spaces;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hyperion;

namespace Hhs.Cluster.Wire;

// What travels in place of values that are more than data, or that are read as strictly as from a peer.
public sealed partial class FacadeSerializer
{
    private static readonly Surrogate[] Surrogates =
    [
        Surrogate.Create<Literal, Json>(literal => new(JsonText.Write(literal)), json => json.Read()),
        Surrogate.Create<Entry, JsonEntry>(
            entry => new(entry.Header.PayloadHash.ToString(), JsonText.Write(entry.Payload), [.. entry.Header.PrevEntryHashes.Select(h => h.ToString())]),
            entry => entry.Read()),
        Surrogate.Create<Position, Hashes>(
            position => new([.. position.Select(h => h.ToString())]),
            hashes => Position.Of([.. hashes.Texts.Select(h => ContentHash.Parse(h))])),
        Surrogate.Create<PublicKey, Key>(key => new(key.Suite, key.Key.ToArray()), key => new PublicKey(key.Suite, key.Raw)),
        Surrogate.Create<IReplicatedType, TypeName>(
            type => new(type.TypeId),
            name => TypeRegistry.BuiltIn.TryGet(name.Id, out var known) ? known : new NamedType(name.Id)),
        Surrogate.Create<SpaceSnapshot, Snapshot>(
            held => new([.. held.Members], [.. held.Members.Select(held.PlainOf)], held.Version, held.OpenCount),
            plain => plain.Read()),
    ];

    private sealed class Json(byte[] utf8)
    {
        private readonly byte[] _utf8 = utf8;

        public Literal Read() =>
            LiteralReader.TryRead(_utf8, _utf8.Length, out var literal, out var why) ? literal : throw new InvalidDataException(why.ToString());
    }

    private sealed class JsonEntry(string payloadHash, byte[] payload, string[] prev)
    {
        private readonly string _payloadHash = payloadHash;   // it depends on the object's rules
        private readonly byte[] _payload = payload;
        private readonly string[] _prev = prev;

        public Entry Read()
        {
            var header = new Header(ContentHash.Parse(_payloadHash), Position.Of([.. _prev.Select(h => ContentHash.Parse(h))]));
            return Entry.TryMake(header, new Json(_payload).Read(), out var entry, out var why) ? entry : throw new InvalidDataException(why.ToString());
        }
    }

    private sealed class Hashes(string[] texts)
    {
        public readonly string[] Texts = texts;
    }

    private sealed class Key(string suite, byte[] raw)
    {
        public readonly string Suite = suite;
        public readonly byte[] Raw = raw;
    }

    private sealed class TypeName(string id)
    {
        public readonly string Id = id;
    }

    // A type of the host app stays a name here: its rules are for the node that has the object.
    private sealed class NamedType(string typeId) : IReplicatedType
    {
        public string TypeId => typeId;

        public Reject? CheckCreate(Literal create, TypeRegistry types, ObjectScope? parent) =>
            new(RejectCode.Unsupported, $"of the type '{TypeId}' only the name is known here");

        public ReplicatedObject Open(ObjectScope scope, Literal.Map create) =>
            throw new NotSupportedException($"of the type '{TypeId}' only the name is known here");
    }

    private sealed class Snapshot(SpaceMember[] members, object?[] values, Position version, int openCount)
    {
        private readonly SpaceMember[] _members = members;
        private readonly object?[] _values = values;
        private readonly Position _version = version;
        private readonly int _openCount = openCount;

        public SpaceSnapshot Read() => new(_members, _members.Zip(_values).ToDictionary(held => held.Item1.Id, held => held.Item2), _version, _openCount);
    }
}
