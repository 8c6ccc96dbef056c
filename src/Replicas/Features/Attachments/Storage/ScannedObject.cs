namespace Hhs.Replicas;

/// <summary>Cached result of the last scan of an object that may refer to attachments.</summary>
internal sealed class ScannedObject(ContentHash id)
{
    public ContentHash Id => id;

    /// <summary>The attachments that the object refers to, each with the size that its reference claims.</summary>
    public Dictionary<ContentHash, long> References { get; set; } = [];

    /// <summary>The version that was scanned, or null if the next scan must read the whole object.</summary>
    public Position? Version { get; set; }

    /// <summary>
    /// The time from which a full scan is worth its cost, or null if the object has not changed since the last one.
    /// A scan of changes only adds references, so only a full scan finds those that were removed.
    /// </summary>
    public TimeSpan? FullScanDue { get; set; }

    /// <summary>The number of items that the last full scan has read.</summary>
    public int FullScanWork { get; set; }

    /// <summary>The object's entry count at its last complete scan, or null if the object must be scanned again.</summary>
    public long? EntryCount { get; set; }

    /// <summary>Whether the whole object could be read. It is false if a decryption key is missing, or if the object is a partial copy.</summary>
    public bool IsFullyRead { get; set; }
}
