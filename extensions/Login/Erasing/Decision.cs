using System.Buffers.Binary;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>The call behind a <see cref="Decision"/>. Stores and devices keep these numbers.</summary>
internal enum DecisionKind : byte
{
    Revocation = 1,
    UserDeletion = 2,
    Deletion = 3,
    Forgetting = 4,
}

/// <summary>A call of the app that a restored server must repeat. Source: docs/protocol/recovery.md#decisions.</summary>
/// <param name="Kind">The call.</param>
/// <param name="Subject">The hash of the user's id, or of the collection's name.</param>
/// <param name="Time">The end of the revoked logins, or the number of the new generation. Both are Unix milliseconds.</param>
internal readonly record struct Decision(DecisionKind Kind, ContentHash Subject, long Time)
{
    public bool IsAboutUser => Kind is DecisionKind.Revocation or DecisionKind.UserDeletion;

    /// <summary>Returns the decision that has begun a name's present generation.</summary>
    public static Decision Of(string name, NameGeneration state) =>
        new(state.IsDeleted ? DecisionKind.Deletion : DecisionKind.Forgetting, GenerationStore.HashOf(name), state.Number);

    public static Decision Read(ReadOnlySpan<byte> bytes) =>
        new((DecisionKind)bytes[0], ContentHash.FromDigest(bytes[1..TimeOffset]), BinaryPrimitives.ReadInt64BigEndian(bytes[TimeOffset..]));

    public byte[] ToBytes()
    {
        byte[] bytes = new byte[SizeBytes];
        bytes[0] = (byte)Kind;
        Subject.CopyTo(bytes.AsSpan(1..TimeOffset));
        BinaryPrimitives.WriteInt64BigEndian(bytes.AsSpan(TimeOffset), Time);
        return bytes;
    }

    public const int SizeBytes = TimeOffset + sizeof(long);

    private const int TimeOffset = 1 + ContentHash.SizeBytes;
}
