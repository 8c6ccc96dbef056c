using Hhs.Actors.Journal;

namespace Hhs.Hosting;

/// <summary>Applies <see cref="HhsLoginOptions.MergeBytesMax"/> to one user. Any thread may call this class.</summary>
/// <remarks>
/// A merge takes its memory whenever its object is loaded. So the count is kept for each object, until that object is dropped.
/// It is stored in steps, like a <see cref="StoredByteCount"/>.
/// </remarks>
internal sealed class MergeAccount(ContentHash user, IJournal journal, WriteQuota quota) : IMergeAccount
{
    private readonly Lock _lock = new();
    private readonly QuotaRecords _records = new(journal, user);
    private readonly Dictionary<ContentHash, long> _unstored = [];
    private long? _storedBytes;   // Null until the store has been read.
    private int _isReported;

    public bool HasRoom
    {
        get
        {
            lock (_lock)
            {
                // At the limit, the store is read again, because an object may have been dropped.
                if (_storedBytes is null || IsExhausted) Store();
                return !IsExhausted;
            }
        }
    }

    private bool IsExhausted => _storedBytes.GetValueOrDefault() + _unstored.Values.Sum() >= quota.MergeBytesMax;

    public bool RequestRoom(KeyId device, ContentHash objectId)
    {
        if (HasRoom) return true;
        if (Interlocked.Exchange(ref _isReported, 1) == 0) quota.ReportMergesToOperator(user, objectId, new(journal));
        quota.ReportMerges(device, objectId);
        return false;
    }

    public void Add(ContentHash objectId, long bytes)
    {
        lock (_lock)
        {
            _unstored[objectId] = _unstored.GetValueOrDefault(objectId) + bytes;
            if (_unstored.Values.Sum() >= quota.MergeBytesMax / StoredByteCount.Steps) Store();
        }
    }

    private void Store()
    {
        try
        {
            _storedBytes = _records.AddMergeBytes(_unstored);
            _unstored.Clear();
        }
        catch (JournalException)
        {
            // The count stays in memory, and is stored with the next merge. The store reports its failure itself.
        }
    }
}
