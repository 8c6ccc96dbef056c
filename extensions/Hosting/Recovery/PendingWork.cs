namespace Hhs.Hosting;

/// <summary>Counts work that has begun and has not ended. Any thread may call this class.</summary>
internal sealed class PendingWork
{
    private int _count;

    public bool IsEmpty => Volatile.Read(ref _count) == 0;

    /// <summary>Adds work, which ends when the result is disposed of.</summary>
    public IDisposable Begin()
    {
        Interlocked.Increment(ref _count);
        return new Item(this);
    }

    private sealed class Item(PendingWork owner) : IDisposable
    {
        private int _hasEnded;

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _hasEnded, 1) == 0) Interlocked.Decrement(ref owner._count);
        }
    }
}
