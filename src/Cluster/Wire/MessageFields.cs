using Hhs.Model.Hashing;

namespace Hhs.Cluster.Wire;

/// <summary>Extensions of <c>BinaryWriter</c> and <c>BinaryReader</c> for the hashes, lists and enums in messages between nodes.</summary>
internal static class MessageFields
{
    public static void Put(this BinaryWriter to, ContentHash hash)
    {
        Span<byte> digest = stackalloc byte[ContentHash.SizeBytes];
        hash.CopyTo(digest);
        to.Write(digest);
    }

    public static ContentHash Hash(this BinaryReader from)
    {
        Span<byte> digest = stackalloc byte[ContentHash.SizeBytes];
        from.BaseStream.ReadExactly(digest);
        return ContentHash.FromDigest(digest);
    }

    public static void Put<T>(this BinaryWriter to, IReadOnlyList<T> all, Action<T> put)
    {
        to.Write7BitEncodedInt(all.Count);
        foreach (var one in all) put(one);
    }

    /// <summary>Reads a count and then that many items. Nothing is preallocated, so a wrong count fails at the end of the data.</summary>
    public static List<T> List<T>(this BinaryReader from, Func<T> read)
    {
        int count = from.Read7BitEncodedInt();
        if (count < 0) throw new InvalidDataException($"a list has the negative length {count}");
        var all = new List<T>();
        for (int i = 0; i < count; i++) all.Add(read());
        return all;
    }

    public static bool HasMore(this BinaryReader from) => from.BaseStream.Position < from.BaseStream.Length;

    public static byte[] Rest(this BinaryReader from) => from.ReadBytes((int)(from.BaseStream.Length - from.BaseStream.Position));

    public static T Known<T>(this BinaryReader _, int number) where T : struct, Enum
    {
        var value = (T)Enum.ToObject(typeof(T), number);
        return Enum.IsDefined(value) ? value : throw new InvalidDataException($"{number} is not a valid {typeof(T).Name}");
    }
}
