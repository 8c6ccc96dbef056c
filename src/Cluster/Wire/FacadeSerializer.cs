using Akka.Actor;
using Akka.Serialization;
using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;
using Hyperion;
using Hyperion.Internal;

namespace Hhs.Cluster;

/// <summary>
/// Akka serializer for the commands and queries that an app sends to an object on another cluster node, and for their results.
/// It uses Hyperion with an allow list of types.
/// </summary>
/// <remarks>
/// Akka's own Hyperion serializer has no type filter that is both usable and safe (docs/internals/decisions.md).
/// The payloads of log entries can come from untrusted peers, so they are sent as JSON and parsed as strictly as a peer's input.
/// A message that cannot be written or read is replaced by an <see cref="ObjectProtocol.Refused"/> with the reason.
/// The waiting caller thus still gets a response.
/// </remarks>
internal sealed class FacadeSerializer : SerializerWithStringManifest
{
    private readonly Hyperion.Serializer _hyperion;
    private readonly long _bytesMax;

    /// <summary>Creates the serializer. Akka calls this constructor.</summary>
    public FacadeSerializer(ExtendedActorSystem system) : base(system)
    {
        var config = system.Settings.Config;
        _hyperion = new(new SerializerOptions(
            versionTolerance: false,
            preserveObjectReferences: false,
            surrogates: Surrogates,
            serializerFactories: [new BigIntegerFormat()],
            knownTypes: null,
            ignoreISerializable: true,
            packageNameOverrides: null,
            disallowUnsafeTypes: true,
            typeFilter: new AllowedTypes(config.GetStringList("hhs.cluster.allowed-assemblies"))));
        _bytesMax = (config.GetByteSize("akka.remote.dot-netty.tcp.maximum-frame-size", null) ?? int.MaxValue) - EnvelopeBytesMax;
    }

    /// <inheritdoc/>
    public override int Identifier => 4842;

    /// <inheritdoc/>
    public override string Manifest(object o) => Version;

    /// <inheritdoc/>
    public override byte[] ToBinary(object obj)
    {
        try
        {
            byte[] bytes = Write(obj);
            return bytes.Length <= _bytesMax ? bytes : Write(Refusal(RejectCode.OverLimit,
                $"it has {bytes.Length} bytes, and akka.remote.dot-netty.tcp.maximum-frame-size allows for {_bytesMax}"));
        }
        catch (Exception failure)   // Hyperion throws many exception types when it cannot serialize.
        {
            return Write(Refusal(RejectCode.Unsupported, failure.GetBaseException().Message));
        }
    }

    /// <inheritdoc/>
    public override object FromBinary(byte[] bytes, string manifest)
    {
        if (manifest != Version) throw new InvalidDataException($"a message '{manifest}' is not known here");
        using var from = new MemoryStream(bytes);
        return Read(from);
    }

    /// <summary>Reads one message from a stream, which may contain further data after the message.</summary>
    internal object Read(Stream from)
    {
        try
        {
            return _hyperion.Deserialize<object>(from);
        }
        catch (Exception failure)   // Hyperion throws many exception types when it cannot deserialize.
        {
            from.Seek(0, SeekOrigin.End);
            return Refusal(RejectCode.Unsupported, failure.GetBaseException() is EvilDeserializationException { BadTypeString: var type }
                ? $"'{type}' is not an allowed type (hhs.cluster.allowed-assemblies)" : failure.GetBaseException().Message);
        }
    }

    private byte[] Write(object message)
    {
        using var bytes = new MemoryStream();
        _hyperion.Serialize(message, bytes);
        return bytes.ToArray();
    }

    private static ObjectProtocol.Refused Refusal(RejectCode code, string why) =>
        new(new Reject(code, $"the object is at another node of the cluster, and the question or its answer cannot be sent: {why}"));

    internal const string Version = "facade-1";

    // The space reserved for Akka's envelope, which holds two actor paths and the manifests.
    private const int EnvelopeBytesMax = 16 << 10;

    // A surrogate is a simple stand-in that is serialized in place of a value.
    // Surrogates are used for values that are more than plain data, and for values that must be parsed as strictly as input from a peer.
    // Hyperion writes the full names of the stand-in classes below into messages, so do not rename those classes or their fields.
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
        // The receiver cannot compute this hash from the payload alone, because objects differ in how they hash payloads.
        private readonly string _payloadHash = payloadHash;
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

    private sealed class Snapshot(SpaceMember[] members, object?[] values, Position version, int openCount)
    {
        private readonly SpaceMember[] _members = members;
        private readonly object?[] _values = values;
        private readonly Position _version = version;
        private readonly int _openCount = openCount;

        public SpaceSnapshot Read() => new(_members, _members.Zip(_values).ToDictionary(held => held.Item1.Id, held => held.Item2), _version, _openCount);
    }
}
