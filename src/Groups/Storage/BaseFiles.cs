using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>Stores the encrypted pieces of bases: one log for each file, with its pieces in order.</summary>
internal sealed class BaseFiles(IGroupStore store)
{
    public int CountOf(ContentHash file) => store.CountOf(NameOf(file));

    /// <summary>Returns a file's size. It reads the last piece, because all others are full.</summary>
    public long BytesOf(ContentHash file) =>
        CountOf(file) is > 0 and var count ? ((count - 1L) * PieceBytesMax) + Read(file, count - 1).Length : 0;

    public bool IsComplete(Request.Base request) => CountOf(request.File) == request.Pieces.Length;

    public ReadOnlyMemory<byte> Read(ContentHash file, int piece) => store.Read(NameOf(file), piece);

    public IEnumerable<ReadOnlyMemory<byte>> ReadAll(ContentHash file) => Enumerable.Range(0, CountOf(file)).Select(piece => Read(file, piece));

    /// <summary>Stores a piece from a peer. Returns false if it is not the next one of the base.</summary>
    public bool TryAdd(Request.Base request, ReadOnlyMemory<byte> piece)
    {
        int next = CountOf(request.File);
        if (next >= request.Pieces.Length || piece.Length > PieceBytesMax || ContentHash.Of(piece.Span) != request.Pieces[next]) return false;

        // A full relay judges a base's size by the number of its pieces.
        if (next < request.Pieces.Length - 1 && piece.Length < PieceBytesMax) return false;
        store.Append(NameOf(request.File), piece);
        return true;
    }

    public void Add(EncryptedBase computed)
    {
        var file = computed.File;
        foreach (byte[] piece in computed.Pieces.Skip(CountOf(file))) store.Append(NameOf(file), piece);
    }

    public void Drop(ContentHash file) => store.Drop(NameOf(file));

    /// <summary>Drops all other files, such as those of requests that were never sealed.</summary>
    public void KeepOnly(IEnumerable<ContentHash> files)
    {
        var unused = store.Logs.Where(log => log.StartsWith(Prefix, StringComparison.Ordinal)).Except(files.Select(NameOf));
        foreach (string log in unused.ToList()) store.Drop(log);
    }

    private static string NameOf(ContentHash file) => Prefix + file;

    private const string Prefix = "base/";
    private const int PieceBytesMax = GroupLimits.PieceBytes + CipherBox.Overhead;
}
