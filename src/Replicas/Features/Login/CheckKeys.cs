namespace Hhs.Replicas;

/// <summary>The keys of the settings that a server keeps for a checked object. Existing stores contain them, so they must not change.</summary>
internal static class CheckKeys
{
    /// <summary>The key of the setting that marks the object as checked.</summary>
    public static string Mark(ContentHash id) => $"{Of(id)}mark";

    /// <summary>Key prefix, followed by an author's key id and an entry. The setting holds the round that refused the entry.</summary>
    public static string Refusals(ContentHash id) => $"{Of(id)}refused/";

    /// <summary>Key prefix, followed by an author's key id and an entry. The setting holds the time of that round, in Unix milliseconds.</summary>
    public static string RefusalTimes(ContentHash id) => $"{Of(id)}refused-at/";

    /// <summary>Key prefix, followed by a device's key id and an entry. The setting holds that entry's round by the ids of its writes.</summary>
    public static string RefusedWrites(ContentHash id) => $"{Of(id)}write/";

    /// <summary>Key prefix, followed by a device's key id. The setting holds the heads of the device's receipts that the server lacked.</summary>
    public static string Receipts(ContentHash id) => $"{Of(id)}receipt/";

    /// <summary>Key prefix, followed by an entry that came back after a restore. The setting holds the keys of its items that can be withdrawn.</summary>
    public static string ReturnedWrites(ContentHash id) => $"{Of(id)}returned/";

    /// <summary>The common prefix of all these keys.</summary>
    public static string Of(ContentHash id) => $"{ServerKeys.Check}{id}/";
}
