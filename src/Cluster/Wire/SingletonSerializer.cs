using Akka.Actor;
using Akka.Serialization;

namespace Hhs.Cluster;

/// <summary>Akka serializer for messages to and from cluster singletons, in the formats of <see cref="SingletonFormats"/>.</summary>
/// <remarks>Akka creates the instance.</remarks>
internal sealed class SingletonSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    /// <inheritdoc/>
    public override int Identifier => 4844;   // 4843 is in stored events, whose actor system can load this serializer too.

    /// <inheritdoc/>
    public override string Manifest(object o) => SingletonFormats.All.Manifest(o);

    /// <inheritdoc/>
    public override byte[] ToBinary(object obj) => SingletonFormats.All.Write(obj);

    /// <inheritdoc/>
    public override object FromBinary(byte[] bytes, string manifest) => SingletonFormats.All.Read(bytes, manifest);
}
