using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Hhs.EntityFrameworkCore;

/// <summary>Makes the keys of the package's tables. They are hashes, so that neither a collation nor a limit on a key's length matters.</summary>
internal static class Hashes
{
    /// <summary>Hashes a sequence of texts. The result is stored, so it must never change.</summary>
    public static Guid Of(params ReadOnlySpan<string?> parts)
    {
        int length = 0;
        foreach (string? part in parts) length += sizeof(int) + (part?.Length ?? 0) * sizeof(char);
        byte[] bytes = new byte[length];
        var rest = bytes.AsSpan();
        foreach (string? part in parts)
        {
            // The length keeps ("ab", "c") apart from ("a", "bc"). UTF-16 keeps lone surrogates apart, which UTF-8 would replace.
            BinaryPrimitives.WriteInt32LittleEndian(rest, part?.Length ?? -1);
            rest = rest[sizeof(int)..];
            foreach (char unit in part ?? "")
            {
                BinaryPrimitives.WriteUInt16LittleEndian(rest, unit);
                rest = rest[sizeof(char)..];
            }
        }
        return new(SHA256.HashData(bytes).AsSpan(0, 16));
    }
}
