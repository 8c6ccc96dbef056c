using Hhs.Actors.Journal;

namespace Hhs.Hosting;

/// <summary>The bytes that one user has written today, and those that she has sent after a restore. Any thread may call this class.</summary>
internal sealed class QuotaAccount(ContentHash user, IJournal journal, WriteQuota quota) : IQuotaAccount
{
    private readonly Lock _lock = new();
    private readonly StoredByteCount _written = new((day, bytes) => new LoginRecords(journal).AddWrittenBytes(user, day, bytes));
    private readonly StoredByteCount _returned = new(new QuotaRecords(journal, user).AddReturnedBytes);
    private long _reportedDay;

    public IMergeAccount Merges { get; } = new MergeAccount(user, journal, quota);

    public bool MayReturnData
    {
        get
        {
            if (quota.RecentRecovery is not { } recovery) return false;
            lock (_lock)
            {
                _returned.Enter(recovery);
                return _returned.Bytes < quota.ReturnedBytesMax;
            }
        }
    }

    public bool RequestRoom(KeyId device, ContentHash objectId)
    {
        bool isFirst;
        lock (_lock)
        {
            _written.Enter(quota.Today);
            if (_written.Bytes < quota.BytesMax) return true;
            (isFirst, _reportedDay) = (_reportedDay != _written.Period, _written.Period);
        }
        if (isFirst) quota.ReportToOperator(user, new(journal));
        quota.Report(device, objectId);
        return false;
    }

    public void Add(long bytes)
    {
        lock (_lock) _written.Add(bytes, quota.BytesMax);
    }

    public void AddReturned(long bytes)
    {
        lock (_lock) _returned.Add(bytes, quota.ReturnedBytesMax);
    }
}
