namespace Hhs.Replicas;

/// <summary>The local, append-only logs of one group. They are never synced as objects: the group decides which peer gets which record.</summary>
/// <remarks>Changes can be read at once, and become durable together at the next <see cref="IGroupHost.Commit"/>.</remarks>
internal interface IGroupStore
{
    /// <summary>The names of the logs that have records.</summary>
    IReadOnlyCollection<string> Logs { get; }

    /// <summary>True if there are changes that no commit has taken yet.</summary>
    bool HasChanges { get; }

    /// <summary>Returns the number of records of a log, without reading any. It is 0 for an unknown log.</summary>
    int CountOf(string log);

    /// <summary>Returns a record by its position, which starts at 0.</summary>
    ReadOnlyMemory<byte> Read(string log, int position);

    /// <summary>Adds a record of at most <see cref="RecordBytesMax"/> bytes, and returns its position.</summary>
    int Append(string log, ReadOnlyMemory<byte> record);

    /// <summary>Deletes a log once the commit's records are durable. After a crash in between, the log is still there.</summary>
    void Drop(string log);

    /// <summary>The maximum size of a record. In Base64, it fits into one payload of the journal.</summary>
    const int RecordBytesMax = 780_000;
}
