namespace Hhs.Login;

/// <summary>The reason for refusing a second entry of a saved write. It names the saved entry, so that the device can wait for it.</summary>
internal static class AlreadySaved
{
    public static string ReasonFor(ContentHash saved) => Prefix + saved;

    /// <summary>Returns the saved entry that a reason names, or null for any other reason.</summary>
    public static ContentHash? EntryIn(string reason) =>
        reason.StartsWith(Prefix, StringComparison.Ordinal) && ContentHash.TryParse(reason.AsSpan(Prefix.Length), out var saved) ? saved : null;

    // Devices recognize this text, so it must not change.
    private const string Prefix = "This write is already saved, as entry ";
}
