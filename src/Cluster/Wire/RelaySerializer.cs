using Akka.Actor;
using Akka.Serialization;

namespace Hhs.Cluster;

/// <summary>Akka serializer for messages about objects and sessions, in the formats of <see cref="NodeMessageFormats"/>.</summary>
/// <remarks>
/// A <see cref="ToEntity"/> is written as the object's id and the inner message. The inner manifest is appended to the envelope's manifest.
/// </remarks>
internal sealed class RelaySerializer : SerializerWithStringManifest
{
    private readonly MessageFormats _formats;

    /// <summary>Creates the serializer. Akka calls this constructor.</summary>
    public RelaySerializer(ExtendedActorSystem system) : base(system) => _formats = NodeMessageFormats.With(new(system));

    /// <inheritdoc/>
    public override int Identifier => 4841;

    /// <inheritdoc/>
    public override string Manifest(object o) => o is ToEntity to ? ToEntityManifest + _formats.Manifest(to.Message) : _formats.Manifest(o);

    /// <inheritdoc/>
    public override byte[] ToBinary(object obj)
    {
        byte[] bytes = obj is ToEntity(var id, var inner) ? [.. id.ToBytes(), .. _formats.Write(inner)] : _formats.Write(obj);
        ClusterMetrics.MessageWritten(Manifest(obj), bytes.Length);
        return bytes;
    }

    /// <inheritdoc/>
    public override object FromBinary(byte[] bytes, string manifest)
    {
        if (!manifest.StartsWith(ToEntityManifest, StringComparison.Ordinal)) return _formats.Read(bytes, manifest);
        if (bytes.Length < ContentHash.SizeBytes) throw new InvalidDataException($"{manifest}: no object is named");
        var id = ContentHash.FromDigest(bytes.AsSpan(0, ContentHash.SizeBytes));
        return new ToEntity(id, _formats.Read(bytes, manifest[ToEntityManifest.Length..], start: ContentHash.SizeBytes));
    }

    private const string ToEntityManifest = "to-entity-1/";
}
