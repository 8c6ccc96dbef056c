using System.Text;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>The refusal of one item in an entry. An empty key refuses the whole entry.</summary>
internal readonly record struct EntryRefusal(ContentHash Entry, string Key, string Reason)
{
    public RefusalDetail? Detail { get; init; }
}

/// <summary>The refusals of one entry and of its descendants, or a part of them. A device removes all parts in one replay.</summary>
/// <param name="Refusals">The refusals, oldest entry first; at least one.</param>
/// <param name="IsKeyRetired">True if the author's key may no longer write. The app was then not asked.</param>
internal sealed record RefusalRound(IReadOnlyList<EntryRefusal> Refusals, bool IsKeyRetired)
{
    /// <summary>The reason of each refusal if <see cref="IsKeyRetired"/> is set. Devices recognize this text, so it must not change.</summary>
    public const string RetiredKeyReason = "The key that signed this write may no longer write here.";

    /// <summary>True if another part of the round follows. It is not stored, so a round that is sent again has only its first part.</summary>
    public bool HasMore { get; init; }

    /// <summary>The first refused entry. The others descend from it, so they cannot enter the log without it.</summary>
    public ContentHash Root => Refusals[0].Entry;

    /// <summary>Returns the form in which the round is stored, and sent within a cluster.</summary>
    /// <remarks>A detail follows its refusal as the refusal of an entry that does not exist, which the devices of all releases skip.</remarks>
    public byte[] ToBytes()
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes, Encoding.UTF8);
        writer.Write(IsKeyRetired);
        foreach (var refusal in Refusals)
        {
            Write(refusal.Entry, refusal.Key, refusal.Reason);
            if (refusal.Detail is { } detail) Write(NoEntry, "", detail.ToString());
        }
        return bytes.ToArray();

        void Write(ContentHash entry, string key, string text)
        {
            writer.Write(entry.ToString());
            writer.Write(key);
            writer.Write(text);
        }
    }

    /// <summary>Reads the result of <see cref="ToBytes"/>.</summary>
    public static RefusalRound FromBytes(ReadOnlySpan<byte> stored)
    {
        using var reader = new BinaryReader(new MemoryStream(stored.ToArray()), Encoding.UTF8);
        bool isKeyRetired = reader.ReadBoolean();
        var refusals = new List<EntryRefusal>();
        while (reader.BaseStream.Position < stored.Length)
        {
            var (entry, key, text) = (ContentHash.Parse(reader.ReadString()), reader.ReadString(), reader.ReadString());
            if (entry != NoEntry || refusals.Count == 0) refusals.Add(new(entry, key, text));
            else refusals[^1] = refusals[^1] with { Detail = RefusalDetail.In(text) };
        }
        return new(refusals, isKeyRetired);
    }

    private static readonly ContentHash NoEntry = ContentHash.FromDigest(new byte[ContentHash.SizeBytes]);
}
