using System.Buffers.Binary;

namespace Hhs.Protocols;

/// <summary>Instance id of a running node: 16 random bytes generated at startup. It distinguishes devices that share a key.</summary>
/// <param name="High">The first 8 bytes, big-endian.</param>
/// <param name="Low">The last 8 bytes, big-endian.</param>
internal readonly record struct NodeInstance(ulong High, ulong Low) : IComparable<NodeInstance>
{
    /// <summary>The length of an instance id, in bytes.</summary>
    public const int Length = 16;

    /// <summary>Generates a random instance id.</summary>
    public static NodeInstance Make(IRandomSource random)
    {
        Span<byte> bytes = stackalloc byte[Length];
        random.Fill(bytes);
        return Read(bytes);
    }

    /// <summary>Reads an instance id from the first <see cref="Length"/> bytes.</summary>
    public static NodeInstance Read(ReadOnlySpan<byte> bytes) =>
        new(BinaryPrimitives.ReadUInt64BigEndian(bytes), BinaryPrimitives.ReadUInt64BigEndian(bytes[8..]));

    /// <summary>Writes the instance id as <see cref="Length"/> bytes.</summary>
    public void Write(Span<byte> to)
    {
        BinaryPrimitives.WriteUInt64BigEndian(to, High);
        BinaryPrimitives.WriteUInt64BigEndian(to[8..], Low);
    }

    /// <summary>Compares two instance ids by their bytes.</summary>
    public int CompareTo(NodeInstance other) => High != other.High ? High.CompareTo(other.High) : Low.CompareTo(other.Low);

    /// <inheritdoc/>
    public override string ToString() => $"{High:x16}{Low:x16}";
}
