using System.Collections.Concurrent;
using System.Numerics;
using Hyperion;
using Hyperion.SerializerFactories;
using Hyperion.ValueSerializers;

namespace Hhs.Cluster;

/// <summary>Writes a <see cref="BigInteger"/> as an array of bytes.</summary>
/// <remarks>Its digits are native integers, which Hyperion leaves out without an error.</remarks>
internal sealed class BigIntegerFormat : ValueSerializerFactory
{
    public override bool CanSerialize(Serializer serializer, Type type) => type == typeof(BigInteger);

    public override bool CanDeserialize(Serializer serializer, Type type) => type == typeof(BigInteger);

    public override ValueSerializer BuildSerializer(Serializer serializer, Type type, ConcurrentDictionary<Type, ValueSerializer> typeMapping)
    {
        var format = new ObjectSerializer(type);
        format.Initialize((from, session) => Read(from, session), (to, number, session) => Write(to, (BigInteger)number, session));
        return typeMapping.GetOrAdd(type, format);
    }

    private static void Write(Stream to, BigInteger number, SerializerSession session) => session.Serializer.Serialize(number.ToByteArray(), to, session);

    private static BigInteger Read(Stream from, DeserializerSession session) => new(session.Serializer.Deserialize<byte[]>(from, session));
}
