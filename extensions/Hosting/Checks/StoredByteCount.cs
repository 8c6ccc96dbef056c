using Hhs.Actors.Journal;

namespace Hhs.Hosting;

/// <summary>The bytes that one user has sent in one period, such as a day. It is not thread-safe.</summary>
/// <remarks>
/// An instance counts in memory, and adds its count to the stored one at each 64th of the limit. So most users never cause a write of the store.
/// A restart forgets less than that step, and each further instance can let the user exceed the limit by it.
/// </remarks>
/// <param name="addToStore">Adds bytes to the stored count of a period, and returns the sum.</param>
internal sealed class StoredByteCount(Func<long, long, long> addToStore)
{
    private long _storedBytes;     // The stored count of all instances, as of this instance's last access.
    private long _unstoredBytes;

    /// <summary>The number of the period that is being counted.</summary>
    public long Period { get; private set; }

    public long Bytes => _storedBytes + _unstoredBytes;

    /// <summary>Switches to a period, unless it is being counted.</summary>
    public void Enter(long period)
    {
        if (period == Period) return;
        (Period, _storedBytes, _unstoredBytes) = (period, 0, 0);
        Store();
    }

    public void Add(long bytes, long limit)
    {
        _unstoredBytes += bytes;
        if (_unstoredBytes >= limit / Steps || Bytes >= limit) Store();
    }

    private void Store()
    {
        try
        {
            _storedBytes = addToStore(Period, _unstoredBytes);
            _unstoredBytes = 0;
        }
        catch (JournalException)
        {
            // The count stays in memory, and is stored with the next entry. The store reports its failure itself.
        }
    }

    /// <summary>The number of times that a count is stored on its way to the limit.</summary>
    public const int Steps = 64;
}
