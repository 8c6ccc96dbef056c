using Akka.Actor;
using Akka.Serialization;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hyperion;
using Hyperion.Internal;

namespace Hhs.Cluster.Wire;

/// <summary>Commands, questions and answers of the facade, as Hyperion writes them, of a closed list of types.</summary>
/// <remarks>
/// Akka's own Hyperion serializer has no filter that both writes and protects (docs/decisions.md). What came from peers
/// once, payloads, travels as JSON and is read as strictly as from a peer.
/// In the place of what cannot be written or read is an <see cref="ObjectProtocol.Refused"/> that says why: somebody waits for an answer.
/// </remarks>
[EditorBrowsable(Never)] public sealed partial class FacadeSerializer : SerializerWithStringManifest
{
    private readonly Hyperion.Serializer _hyperion;
    private readonly long _bytesMax;

    /// <summary>Made by Akka.</summary>
    public FacadeSerializer(ExtendedActorSystem system) : base(system)
    {
        var config = system.Settings.Config;
        _hyperion = new(new SerializerOptions(
            versionTolerance: false,
            preserveObjectReferences: false,
            surrogates: Surrogates,
            serializerFactories: null,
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
        catch (Exception failure)   // Hyperion says in many ways that it cannot write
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

    /// <summary>Reads a message, which can have something behind it.</summary>
    internal object Read(Stream from)
    {
        try
        {
            return _hyperion.Deserialize<object>(from);
        }
        catch (Exception failure)   // nor has it one way to say that it cannot read
        {
            from.Seek(0, SeekOrigin.End);
            return Refusal(RejectCode.Unsupported, failure.GetBaseException() is EvilDeserializationException { BadTypeString: var type }
                ? $"'{type}' is not of a type that nodes read (hhs.cluster.allowed-assemblies)" : failure.GetBaseException().Message);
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

    // What Akka puts around a message: two actors' paths and the manifests.
    private const int EnvelopeBytesMax = 16 << 10;
}
