using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Hosting;

/// <summary>The bytes that one user has written today.</summary>
/// <remarks>
/// An instance counts in memory, and adds its count to the stored one at each 64th of the limit. So most users never cause a write of the store.
/// A restart forgets less than that step, and each further instance can let the user exceed the limit by it. Any thread may call this class.
/// </remarks>
internal sealed class QuotaAccount(ContentHash user, LoginRecords records, WriteQuota quota) : IQuotaAccount
{
    private readonly Lock _lock = new();
    private long _day;
    private long _storedBytes;     // The stored count of all instances, as of this instance's last access.
    private long _unstoredBytes;
    private bool _isReported;

    private bool IsExhausted => _storedBytes + _unstoredBytes >= quota.BytesMax;

    public bool RequestRoom(KeyId device, ContentHash objectId)
    {
        bool isFirst;
        lock (_lock)
        {
            if (_day != quota.Today) StartDay();
            if (!IsExhausted) return true;
            (isFirst, _isReported) = (!_isReported, true);
        }
        if (isFirst) quota.ReportToOperator(records.UserIdOf(objectId, device) ?? $"with the hash {user}");
        quota.Report(device, objectId);
        return false;
    }

    public void Add(long bytes)
    {
        lock (_lock)
        {
            _unstoredBytes += bytes;
            if (_unstoredBytes >= quota.BytesMax / Steps || IsExhausted) Store();
        }
    }

    private void StartDay()
    {
        (_day, _storedBytes, _unstoredBytes, _isReported) = (quota.Today, 0, 0, false);
        Store();
    }

    private void Store()
    {
        try
        {
            _storedBytes = records.AddWrittenBytes(user, _day, _unstoredBytes);
            _unstoredBytes = 0;
        }
        catch (JournalException)
        {
            // The count stays in memory, and is stored with the next entry. The store reports its failure itself.
        }
    }

    private const int Steps = 64;
}
