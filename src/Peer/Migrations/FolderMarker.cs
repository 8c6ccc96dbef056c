using Hhs.Loop;

namespace Hhs.Peer;

/// <summary>The line of text that replaces the old store in <c>store.hhs</c>, so that earlier releases refuse the folder.</summary>
/// <remarks>
/// They would begin an empty store if the file were missing, or shorter than their header.
/// The text lies within one disk sector, so it is written atomically. It is shorter than any old store that has a key.
/// </remarks>
internal static class FolderMarker
{
    public static ReadOnlySpan<byte> Text => "HHSQLITE: the data is in device.db, and needs a newer release.\n"u8;

    /// <summary>Returns whether the file begins with the marker.</summary>
    public static bool IsIn(IStoreFile file)
    {
        if (file.Length < Text.Length) return false;
        Span<byte> start = stackalloc byte[Text.Length];
        file.Read(0, start);
        return start.SequenceEqual(Text);
    }
}
