using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Numerics;
using Hyperion;
using Hyperion.SerializerFactories;
using Hyperion.ValueSerializers;

namespace Hhs.Cluster.Wire;

/// <summary>Writes a <see cref="BigInteger"/> as its fields were in .NET 10, so that nodes of earlier releases can read it.</summary>
/// <remarks>Since .NET 11, its digits are native integers, which Hyperion leaves out without an error.</remarks>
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

    // A small number has no digits, and stands in the place of the sign.
    private static void Write(Stream to, BigInteger number, SerializerSession session)
    {
        bool isSmall = BigInteger.Abs(number) <= int.MaxValue;
        if (isSmall) to.WriteByte(NullManifest);
        else session.Serializer.Serialize(DigitsOf(number), to, session);
        Span<byte> sign = stackalloc byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(sign, isSmall ? (int)number : number.Sign);
        to.Write(sign);
    }

    private static BigInteger Read(Stream from, DeserializerSession session)
    {
        uint[]? digits = session.Serializer.Deserialize<uint[]?>(from, session);
        Span<byte> signBytes = stackalloc byte[sizeof(int)];
        from.ReadExactly(signBytes);
        int sign = BinaryPrimitives.ReadInt32LittleEndian(signBytes);
        if (digits is null) return sign;
        byte[] bytes = new byte[digits.Length * sizeof(uint)];
        foreach (var (index, digit) in digits.Index()) BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(index * sizeof(uint)), digit);
        return new BigInteger(bytes, isUnsigned: true) * Math.Sign(sign);
    }

    // The least significant digit comes first.
    private static uint[] DigitsOf(BigInteger number)
    {
        byte[] bytes = BigInteger.Abs(number).ToByteArray(isUnsigned: true);
        return [.. bytes.Chunk(sizeof(uint)).Select(digit => (uint)new BigInteger(digit, isUnsigned: true))];
    }

    private const byte NullManifest = 0;
}
