using Hhs.Actors.Journal;

namespace Hhs.Loop;

/// <summary>Decides when a <see cref="FileJournal"/> makes a checkpoint, which packs the log's entries into blocks and frees the log's space.</summary>
/// <remarks>The first checkpoint is also the migration from the format of earlier releases. If it fails, the store goes on with its log.</remarks>
/// <param name="file">The file.</param>
/// <param name="logs">The entries.</param>
/// <param name="snapshots">The snapshots.</param>
/// <param name="pack">Packs the tails of the logs.</param>
/// <param name="otherState">Returns the state that is not in blocks, as changes.</param>
internal sealed class Checkpointer(BlockFile file, ObjectLogs logs, SnapshotBlocks snapshots, Action pack, Func<IEnumerable<StoredChange>> otherState)
{
    private long _garbageBytes, _failedAtBytes;
    private bool _isRequested;

    /// <summary>Whether damaged entries were removed in memory only. A replay would take them as stored, and skip the copies that peers have sent.</summary>
    public bool IsRepairPending { get; set; }

    /// <summary>Counts data that is deleted, but still in the file.</summary>
    public void AddGarbage(long bytes) => _garbageBytes += bytes;

    /// <summary>Makes a checkpoint due, even if the last one has failed.</summary>
    public void Request() => _isRequested = true;

    /// <summary>Returns whether a checkpoint is due once the log has grown by some bytes. After a failure, the log must first double.</summary>
    public bool IsDue(long moreBytes = 0) => _isRequested || file.LogBytes + _garbageBytes + moreBytes >= Math.Max(file.LogBytesMax, 2 * _failedAtBytes);

    /// <summary>Retries a failed checkpoint at the next occasion. Call it when space may have become free.</summary>
    public void ResetBackOff() => _failedAtBytes = 0;

    /// <summary>Makes a checkpoint if one is due. A failure is ignored, because all changes are in the log.</summary>
    public void RunIfDue()
    {
        if (IsDue()) TryRun();
    }

    /// <summary>Makes a checkpoint. Returns false if the file has refused it.</summary>
    public bool TryRun()
    {
        try
        {
            Run();
            return true;
        }
        catch (JournalException)
        {
            _failedAtBytes = file.LogBytes + _garbageBytes;
            return false;
        }
    }

    /// <exception cref="JournalException">The file has refused the checkpoint.</exception>
    public void Run()
    {
        _isRequested = false;
        pack();
        FileJournal.TranslateIoErrors(Write);
        _garbageBytes = 0;
        (_failedAtBytes, IsRepairPending) = (0, false);
        try
        {
            for (int pass = 0; pass < ShrinkPassesMax && file.ShouldShrink; pass++) Write();
        }
        catch (IOException)
        {
            // The file just stays large until the next checkpoint.
        }
    }

    private void Write() => file.Checkpoint(
        [.. logs.All.SelectMany(log => log.Blocks), .. snapshots.Blocks],
        placeOf => Catalog.Encode(logs, otherState().Concat(snapshots.Records(placeOf)), placeOf));

    // One pass moves the last blocks into gaps. The next can move the catalog into the space that they have left.
    private const int ShrinkPassesMax = 2;
}
