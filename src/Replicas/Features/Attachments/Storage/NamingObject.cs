using Hhs.Model.Dag;

namespace Hhs.Actors.Attachments;

/// <summary>An object that may name attachments, as it was at the last look.</summary>
internal sealed class NamingObject(ContentHash id)
{
    public ContentHash Id => id;

    /// <summary>The attachments that it names, with the size that it claims for each.</summary>
    public Dictionary<ContentHash, long> Named { get; set; } = [];

    /// <summary>The version that was read; null to read all the next time.</summary>
    public Position? Version { get; set; }

    /// <summary>Entries that the store had when all of it was read; null if it has to be read again.</summary>
    public long? Entries { get; set; }

    /// <summary>Whether all could be read: no key is missing, and it is no part.</summary>
    public bool IsWhole { get; set; }
}
