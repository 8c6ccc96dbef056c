using Akka.Actor;
using Akka.Serialization;

namespace Hhs.Cluster;

/// <summary>A stored Akka.Persistence event: its bytes, and a manifest that names its kind and version.</summary>
/// <remarks><see cref="IndexEvents"/>, <see cref="PayloadEvents"/> and <see cref="SharedTable"/> define the formats.</remarks>
internal sealed record StoredEvent(string Manifest, byte[] Bytes);

/// <summary>Akka serializer for <see cref="StoredEvent"/>, which stores the bytes unchanged.</summary>
/// <remarks>
/// Deserialization never fails, so that a damaged event does not prevent reading the other events. The codec of each event kind validates the bytes.
/// </remarks>
internal sealed class StoredEventSerializer : SerializerWithStringManifest
{
    /// <summary>Creates the serializer. Akka calls this constructor.</summary>
    public StoredEventSerializer(ExtendedActorSystem system) : base(system)
    {
    }

    /// <inheritdoc/>
    public override int Identifier => 4843;

    /// <inheritdoc/>
    public override string Manifest(object o) => ((StoredEvent)o).Manifest;

    /// <inheritdoc/>
    public override byte[] ToBinary(object obj) => ((StoredEvent)obj).Bytes;

    /// <inheritdoc/>
    public override object FromBinary(byte[] bytes, string manifest) => new StoredEvent(manifest, bytes);
}
